Worker registers again when the agent has forgotten it:
  - - '[consul] service distributed_app (server1) is not known any more: Unexpected response code: 500 (CheckID "service:server1" does not have associated TTL)'
    - "[consul] service distributed_app registered successfully again"
Worker serves without a registry, says once what is wrong, and registers when it is there:
  - - "[consul] the service cannot be kept registered, trying again: http://agent:8500 cannot be reached: connect ECONNREFUSED"
    - "[consul] service distributed_app registered successfully"
    - "[consul] the registry answers again"
