the agent reports that force-leave does not remove an alive member:
  - golden is still alive, so it remains a member; run "registry leave" on that host, or stop its agent and try again
