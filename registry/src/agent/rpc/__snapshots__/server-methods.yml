the transfer of a snapshot to an observer is refused when the observer does not know the level of the cluster:
  - "Refused: this agent knows the formats of level 1, and the cluster is at level 2: start a newer build of Rollcall here"
