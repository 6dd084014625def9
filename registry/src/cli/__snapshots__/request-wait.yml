a request that is not answered ends when a majority of the servers is away, as the agent would end it later:
  - - Waiting for host1:8500
