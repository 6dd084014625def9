the leader marks an agent that cannot write, and removes the mark only when that agent says that it can:
  - - The agent's certificate has expired, so the servers reject its connections.
the leader only warns, once, while the level is below the minimum and cannot be raised:
  - - the cluster accepts no writes until every running server supports data format level 9; run "registry operator levels", and upgrade or stop the servers with a lower level
