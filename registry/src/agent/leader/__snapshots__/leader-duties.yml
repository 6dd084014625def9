the leader marks an agent that cannot write, and removes the mark only when that agent says that it can:
  - - The agent's certificate has expired, so the servers reject its connections.
