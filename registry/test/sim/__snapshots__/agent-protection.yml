an agent whose leader has an older build says that the cluster is open, and what protection needs:
  - 'Refused: securing the cluster needs level 4 of the data format, but the cluster is at level 1; upgrade all hosts, then run "registry operator levels -raise" [format-level]'
