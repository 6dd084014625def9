dns-standby answers for an agent that is being replaced says why it cannot:
  - |
    -listen is required; specify an address and port, such as 172.17.0.1:8653
  - |
    Error: the agent has not joined a cluster yet, so there is no state to copy
