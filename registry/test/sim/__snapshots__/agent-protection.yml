an agent whose leader has an older build says that the cluster is open, and what protection needs:
  - 'Refused: the cluster is at level 1, and protection takes level 4: see "registry operator levels"'
