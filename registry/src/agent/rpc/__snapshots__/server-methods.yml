the transfer of a snapshot to an observer is refused when the observer does not know the level of the cluster:
  - "Refused: this agent supports data format level 1, but the cluster is at level 2; upgrade Rollcall on this host"
