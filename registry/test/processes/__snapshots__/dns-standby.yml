dns-standby answers for an agent that is being replaced says why it cannot:
  - |
    -listen is required: where to answer, such as 172.17.0.1:8653
  - |
    Error: the agent has no cluster yet, so there is nothing to copy
