forwarding keeps commands out of the log that agents of older builds would stop at:
  - 'Refused: "acl.token.set" needs level 4 of the data format, but the cluster is at level 1; upgrade all hosts, then run "registry operator levels -raise" [format-level]'
  - 'Refused: "replacement.add" needs level 4 of the data format, but the cluster is at level 1; upgrade all hosts, then run "registry operator levels -raise" [format-level]'
forwarding takes the longest value that can be configured from level 2 on, and says so before:
  - 'TooLarge: the write is too large: 4194375 bytes, but the limit is 4194304; values take a quarter less space from data format level 2, see "registry operator levels"'
forwarding its error messages say what to do:
  - "the write may or may not have been applied: no answer; check the result before you retry"
  - this agent is at index 0 and did not catch up to index 12 within 7000 ms; try again, use another agent, or add ?stale to read this agent's local data
  - this agent is shutting down; use another agent, or try again after it has restarted
forwarding says that the leader is to be upgraded when its build does not know a request:
  - "Refused: the leader at 10.0.0.2:8300 does not support this operation; upgrade the leader first"
