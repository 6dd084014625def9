explanation says why a port is reached nowhere:
  - - "  6379/tcp  not registered: the container has no network"
    - "  6379/tcp  not registered: the container whose network it shares no longer exists; recreate this container"
    - "  6379/tcp  not registered: the port is exposed but not published; publish it with docker run -p, or run the registrator with -internal"
explanation says of labels for Traefik that they are not registered:
  - "  Traefik labels are not registered; to register them, use -labels=traefik,prometheus"
explanation says what the checks of a service say, and whatever else keeps it out of answers:
  - - web (a1b2), image localhost:5000/team/api:1.2, running, network bridge
    - "  80/tcp  web at 10.0.77.22:8000, id web"
    - "    address: the option -ip"
    - "    name: the image"
    - '    check: {"HTTP":"http://10.0.77.22:8000/health","Interval":"10s"}'
  - - '    not in DNS: the check "service:web" is critical: HTTP GET: 404 Not Found Output: a'
    - "      critical: HTTP GET: 404 Not Found Output: a"
  - - '    not in DNS: the check "service:web" is critical: dial tcp 10.0.77.22:8000: connect: connection refused'
    - "      critical: dial tcp 10.0.77.22:8000: connect: connection refused"
    - '      If other hosts can reach this port, a firewall might block containers from reaching their own host; "registry status" then shows the rule to add.'
    - '      Docker before version 29 has the same effect with "userland-proxy": false. In that case, run the agent in the host network (compose/host-network.yml).'
  - - '    not in DNS: the check "Service Maintenance Mode" is critical: upgrade; the check "Node Maintenance Mode" is critical'
    - '    additional check "Service Maintenance Mode": critical: upgrade'
    - '    node check "Node Maintenance Mode": critical'
explanation does not show a service that the agent lacks as registered, and gives the reason of a refusal:
  - "    not registered: the agent does not have this service. If a registrator is running with these options, check its log for the reason"
  - - "    not registered: the agent rejected the service: Scripts are disabled"
    - "    address: the host's address, as reported by the agent"
    - "    name: the image"
    - "    Meta: region=eu (from a variable)"
    - "    not published: SERVICE_DB_PASSWORD; to publish a value, set it as a label instead of a variable"
explanation has the warnings about this container, also when nothing else is known of it:
  - - "  warning: container web: one"
    - "  warning: container web, port 80/tcp: three"
