a name that is asked for in vain is a problem after minutes, with the nearest name, until the service exists:
  - - DNS queries for db.service.consul keep failing
    - There is no service named db. Did you mean blog-db.service.consul? Queried at least 100 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden. Correct the name in the application, or start the missing service.
    - "db.service.consul: There is no service named db. Did you mean blog-db.service.consul? Queried at least 100 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
a name that is asked for in vain is told apart from the service of a further port of a container:
  - "9090.port.blog.service.consul: No instance of blog has a port named 9090. Did you mean blog-9090.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
a name that is asked for in vain is a problem for a container that is restarted once a minute, and none for a few tries:
  - "typo.service.consul: There is no service named typo. Queried at least once since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
a name that is asked for in vain has the same reason in the terminal and on the page:
  - "v2.web.service.consul: No instance of web has the tag v2. Did you mean web.service.consul or v1.web.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "web.consul: The name must end in service.consul or node.consul. Did you mean web.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "web.services.consul: The name must end in service.consul or node.consul. Did you mean web.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "web.service.dc9.consul: There is no datacenter with that name. Did you mean web.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "web.query.consul: There is no prepared query named web. Did you mean web.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "goldem.node.consul: There is no host named goldem. Did you mean golden.node.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - "main.shop-db.service.consul: There is no service named shop-db. Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden."
  - DNS queries for 7 names keep failing
a name that is asked for in vain says that a search domain may be the cause, where its host has a Compose service of that name:
  - There is no service named db. Did you mean blog-db.service.consul? Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden. Correct the name in the application, or start the missing service. If the application is looking for db in its own Compose project, a search domain makes it try this name first. To avoid that, use "db." with the trailing dot.
a name that is asked for in vain is no second problem of a service that has one:
  - 'web.service.consul: The only instance is excluded from DNS: the check "up" on host1 is critical: refused. Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden.'
a name that is asked for in vain tells a reader nothing of services that the token may not read, and says when DNS may not read one:
  - The name exists, but the ACL token that the agent uses for DNS does not have permission to read it. Queried at least 10 times since 1970-01-01 00:00:00 UTC by 172.17.0.5 on golden.
