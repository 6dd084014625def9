commands at a cluster of three what an agent does not do to another one is refused, with what would:
  - |
    Error: the agent on host1 cannot change maintenance mode for host2. Run the command on host2, or add
    -http-addr=<address>:8500 if that agent's HTTP API listens on this address.
