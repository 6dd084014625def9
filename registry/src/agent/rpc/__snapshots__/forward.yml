forwarding keeps commands out of the log that agents of older builds would stop at:
  - 'Refused: "acl.token.set" needs level 4 of the data format, but the cluster is at level 1; upgrade all hosts, then run "registry operator levels -raise" [format-level]'
  - 'Refused: "replacement.add" needs level 4 of the data format, but the cluster is at level 1; upgrade all hosts, then run "registry operator levels -raise" [format-level]'
forwarding takes the longest value that can be configured from level 2 on, and says so before:
  - 'TooLarge: expected a command of at most 4194304 bytes, received 4194375; values are a quarter shorter at level 2 of the cluster, see "registry operator levels"'
forwarding its error messages say what to do:
  - "the write may or may not have happened: no answer; look before you send it again"
  - this node is at index 0 and could not reach 12 within 7000 ms; try again, ask another agent, or take what is here with ?stale
  - this agent is shutting down; use another agent, or try again after it has restarted
forwarding says that the leader is to be upgraded when its build does not know a request:
  - "Refused: the leader at 10.0.0.2:8300 runs an older release, which cannot do this: upgrade it first"
