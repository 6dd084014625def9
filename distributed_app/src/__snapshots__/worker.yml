Worker registers again when the agent has forgotten it:
  - - '[consul] service distributed_app (server1) is no longer registered: Unexpected response code: 500 (CheckID "service:server1" does not have associated TTL)'
    - "[consul] service distributed_app registered successfully again"
Worker serves without a registry, says once what is wrong, and registers when it is there:
  - - "[consul] cannot keep the service registered, retrying: http://agent:8500 cannot be reached: connect ECONNREFUSED"
    - "[consul] service distributed_app registered successfully"
    - "[consul] the agent is responding again"
