waiting for the registry at the start is no error while the agent beside it may still be starting:
  - - "info: waiting for the agent: connection refused"
waiting for the registry at the start is one after half a minute, said once:
  - "error: still waiting for the agent: connection refused"
waiting for the registry at the start ends with the attempts:
  - - "error: connection refused, retrying every 2000 ms"
    - "error: connection refused"
