Registrator when others do not answer waits for an agent that is away, says so once, and goes on when it is back:
  - - "info: watching Docker daemon ENGINE on host1"
    - "error: synchronization failed, retrying: http://agent:8500 cannot be reached: connect ECONNREFUSED"
    - "info: register host1:redis.0:6379 as redis at 10.0.77.22:10000: new service"
    - "info: synchronization succeeded again"
Registrator when others do not answer says what to do about a registry that demands a token, and removes nothing:
  - "error: synchronization failed, retrying: deregister host1:redis.0:6379: Unexpected response code: 403 (Permission denied); register host1:redis.1:6379 of container redis.1: Unexpected response code: 403 (Permission denied); CONSUL_HTTP_TOKEN must be a token with service:write, and also agent:read unless you pass -ip"
Registrator when others do not answer a container of which Docker does not tell keeps what it has, and holds up nobody; it is said, with its name:
  - "warn: container redis.0: cannot inspect the container, so its services are left unchanged; try docker inspect redis.0: no space left on device"
Registrator when others do not answer an engine that does not say who it is, is asked again:
  - "error: synchronization failed, retrying: Docker: timeout"
Registrator when others do not answer says whose address it registers when the agent seems to be another host's:
  - "warn: the ports of the Docker daemon on host1 are registered at 10.0.77.22, which is the address of the agent host2; if that agent runs on another host, use this host's agent, or pass this host's address with -ip"
