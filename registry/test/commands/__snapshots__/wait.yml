wait outlasts an agent that is not up yet and one that restarts, and says each reason once:
  - 'Waiting for blog-db.service.consul: on host1, check "service:blog-db" is critical'
  - blog-db.service.consul is healthy on host1
wait takes no container that is unconfirmed, or whose port has not answered yet:
  - "Waiting for db: on host1, the port has not accepted a connection yet: the service is still starting, or a firewall is blocking the agent"
wait says that the token may not see the service, and ends at once for a token that does not exist:
  - "Waiting for db: your token cannot see the service: it needs service:read on \"db\" and node:read on the service's host"
wait succeeds only when DNS resolves the name to an address:
  - - "Waiting for hidden: the token that DNS uses may not read the service or its host. For details, run: registry acl why hidden.service.consul"
    - 'Waiting for slow: on other, check "slow" is warning'
    - 'Waiting for url: on other, its address must be an IP address or a host name, got "http://web/"; write web'
    - "Waiting for lost: its address is a host name that does not resolve. For details, run: registry dns lost.service.consul"
    - "Waiting for web.service.example: the agent's DNS has no such name for the service; its domain is \"consul\""
wait blocks at the index of its last answer, and gives up with 2, the reason and the name that was probably meant:
  - - "Waiting for blgo-db: the service is not registered. Did you mean blog-db?"
    - "Timed out after 1ms waiting for blgo-db: the service is not registered. Did you mean blog-db?"
wait takes no container of a host that has restarted, while the catalog may have it from before:
  - - "Waiting for db: the agent on host2 has restarted and has not confirmed its containers yet"
    - db is running (no health check) on host2
wait refuses what is no name of a service, and no duration:
  - Missing NAME argument
  - Expected a service name, such as web or web.service.consul, received "db:5432"
  - '-timeout: expected a duration such as "2s", received "soon"'
