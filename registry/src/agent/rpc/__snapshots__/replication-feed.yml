polls of observers get nothing when the observer does not know the level of the cluster, also when it rises during a poll:
  - "Refused: this agent supports data format level 1, but the cluster is at level 2; upgrade Rollcall on this host"
