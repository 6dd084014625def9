commands at a cluster of three what an agent does not do to another one is refused, with what would:
  - |
    Error: this is the agent of host1, and host2 has its own: run the command there, or with
    -http-addr=<address>:8500 if its HTTP API listens there
