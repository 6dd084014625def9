Registrator when others do not answer waits for an agent that is away, says so once, and goes on when it is back:
  - - "info: watching engine ENGINE of host1"
    - "error: trying again: http://agent:8500 cannot be reached: connect ECONNREFUSED"
    - "info: register host1:redis.0:6379 as redis at 10.0.77.22:10000: not registered"
    - "info: all is well again"
Registrator when others do not answer says what to do about a registry that demands a token, and removes nothing:
  - "error: trying again: deregister host1:redis.0:6379: Unexpected response code: 403 (Permission denied); register host1:redis.1:6379 of container redis.1: Unexpected response code: 403 (Permission denied); CONSUL_HTTP_TOKEN must be a token with service:write and, without -ip, agent:read"
Registrator when others do not answer a container of which Docker does not tell keeps what it has, and holds up nobody; it is said, with its name:
  - "warn: container redis.0: Docker does not say what it is, its services stay as they are; see docker inspect redis.0: no space left on device"
Registrator when others do not answer an engine that does not say who it is, is asked again:
  - "error: trying again: Docker: timeout"
Registrator when others do not answer says whose address it registers when the agent seems to be another host's:
  - "warn: ports of this engine, on host1, are registered at 10.0.77.22, the address of the agent host2: if that is another host, use this host's own agent, or give this host's address with -ip"
