polls of observers get nothing when the observer does not know the level of the cluster, also when it rises during a poll:
  - "Refused: this agent knows the formats of level 1, and the cluster is at level 2: start a newer build of Rollcall here"
