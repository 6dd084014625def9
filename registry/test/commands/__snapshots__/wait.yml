wait outlasts an agent that is not up yet and one that restarts, and says each reason once:
  - 'Waiting for blog-db.service.consul: on host1, check "service:blog-db" is critical'
  - blog-db.service.consul answers on host1
wait takes no container that is unconfirmed, or whose port has not answered yet:
  - "Waiting for db: on host1, its port has not answered yet: it is starting, or a firewall keeps the agent from it"
wait says that the token may not see the service, and ends at once for a token that does not exist:
  - 'Waiting for db: the token may not see it: that takes service:read on "db", and node:read on its host'
wait blocks at the index of its last answer, and gives up with 2, the reason and the name that was probably meant:
  - - "Waiting for blgo-db: no service is called so. There is blog-db."
    - "Gave up after 1ms on blgo-db: no service is called so. There is blog-db."
wait takes no container of a host that has restarted, while the catalog may have it from before:
  - - "Waiting for db: the agent on host2 has restarted, and has not confirmed its containers yet"
    - db runs, not checked, on host2
wait refuses what is no name of a service, and no duration:
  - Missing NAME argument
  - Expected the name of a service, such as web or web.service.consul, received "db:5432"
  - '-timeout: expected a duration such as "2s", received "soon"'
