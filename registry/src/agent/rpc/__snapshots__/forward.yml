forwarding sends no write to the leader of a cluster below the minimum level:
  - 'Refused: writes need data format level 9, but the cluster is at level 8; run "registry operator levels" to see what prevents raising it [format-level]'
forwarding its error messages say what to do:
  - "the write may or may not have been applied: no answer; check the result before you retry"
  - this agent is at index 0 and did not catch up to index 12 within 7000 ms; try again, use another agent, or add ?stale to read this agent's local data
  - this agent is shutting down; use another agent, or try again after it has restarted
forwarding says that the leader is to be upgraded when its build does not know a request:
  - "Refused: the leader at 10.0.0.2:8300 does not support this operation; upgrade the leader first"
