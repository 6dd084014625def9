explanation says why a port is reached nowhere:
  - - "  6379/tcp  not registered: the container has no network"
    - "  6379/tcp  not registered: the container whose network it shares no longer exists: make this one anew"
    - "  6379/tcp  not registered: it is exposed and not published (docker run -p, or -internal here)"
explanation says of labels for Traefik that they are not registered:
  - "  labels for Traefik are not registered: -labels=traefik,prometheus does that"
explanation says what the checks of a service say, and whatever else keeps it out of answers:
  - - web (a1b2) of localhost:5000/team/api:1.2, running, network bridge
    - "  80/tcp  web at 10.0.77.22:8000, id web"
    - "    address: the option -ip"
    - "    name: the image"
    - '    check: {"HTTP":"http://10.0.77.22:8000/health","Interval":"10s"}'
  - - '    not in DNS: the check "service:web" is critical: HTTP GET: 404 Not Found Output: a'
    - "      critical: HTTP GET: 404 Not Found Output: a"
  - - '    not in DNS: the check "service:web" is critical: dial tcp 10.0.77.22:8000: connect: connection refused'
    - "      critical: dial tcp 10.0.77.22:8000: connect: connection refused"
    - '      If other hosts reach it: a firewall may keep containers from their own host; "registry status" then names the rule.'
    - '      So does Docker before 29 with "userland-proxy": false. Then give the agent the network of the host (compose/host-network.yml).'
  - - '    not in DNS: the check "Service Maintenance Mode" is critical: upgrade; the check "Node Maintenance Mode" is critical'
    - "    check by others, Service Maintenance Mode: critical: upgrade"
    - "    check of the node, Node Maintenance Mode: critical"
explanation does not show a service that the agent lacks as registered, and gives the reason of a refusal:
  - "    not registered: the agent does not have it. The registrator's log says why, if one runs with these options"
  - - "    not registered: the agent refuses it: Scripts are disabled"
    - "    address: the host's address, as the agent has it"
    - "    name: the image"
    - "    Meta: region=eu (from a variable)"
    - "    not published: SERVICE_DB_PASSWORD; a label of that name would be"
explanation has the warnings about this container, also when nothing else is known of it:
  - - "  warning: container web: one"
    - "  warning: container web, port 80/tcp: three"
