a name that is asked for in vain is a problem after minutes, with the nearest name, until the service exists:
  - - Programs ask in vain for db.service.consul
    - No service is called db. There is blog-db.service.consul. Asked at least 100 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden. Correct the name in the program, or start what it needs.
    - "db.service.consul: No service is called db. There is blog-db.service.consul. Asked at least 100 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
a name that is asked for in vain is told apart from the service of a further port of a container:
  - "9090.port.blog.service.consul: No instance of blog has a port called 9090. There is blog-9090.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
a name that is asked for in vain is a problem for a container that is restarted once a minute, and none for a few tries:
  - "typo.service.consul: No service is called typo. Asked once or a few times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
a name that is asked for in vain has the same reason in the terminal and on the page:
  - "v2.web.service.consul: No instance of web has the tag v2. There are web.service.consul, v1.web.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "web.consul: Names end in service.consul or node.consul. There is web.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "web.services.consul: Names end in service.consul or node.consul. There is web.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "web.service.dc9.consul: No datacenter has that name. There is web.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "web.query.consul: No prepared query is called web. There is web.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "goldem.node.consul: No host is called goldem. There is golden.node.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - "main.shop-db.service.consul: No service is called shop-db. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden."
  - Programs ask in vain for 7 names
a name that is asked for in vain says that a search domain may be the cause, where its host has a Compose service of that name:
  - 'No service is called db. There is blog-db.service.consul. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden. Correct the name in the program, or start what it needs. If it asks for db of its own Compose project, a search domain sends it here first: write "db.", with the dot.'
a name that is asked for in vain is no second problem of a service that has one:
  - 'web.service.consul: Its only instance is left out of DNS: the check "up" on host1 is critical: refused. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden.'
a name that is asked for in vain tells a reader nothing of services that the token may not read, and says when DNS may not read one:
  - It exists, but the token of DNS may not read it. Asked at least 10 times since 1970-01-01 00:00:00 UTC, by 172.17.0.5 on golden.
