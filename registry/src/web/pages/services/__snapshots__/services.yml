the page Services says first what does not answer, and how many instances DNS leaves out:
  - - redis is down
    - 3 services with 4 instances on 3 hosts, 2 instances excluded from DNS.
    - 3 services
    - ✕ 1 down
    - "! 1 degraded"
    - "! 1 with a warning"
    - Health Service In DNS Hosts History Since Tags
    - ✕ down redis 0/1 1 1970-01-01 00:00:00 UTC
    - "! degraded web 1/2 2 1970-01-01 00:00:00 UTC blue, v1, v10"
    - "! warning pg 1/1 1 1970-01-01 00:00:00 UTC"
    - "History from 1970-01-01 00:00:00 UTC until now: healthy unknown not running degraded down"
    - "The cluster's servers are registered as the service consul: 1 instance, all healthy."
the page Services has a service whose last container has crashed, among those that do not answer:
  - - redis and shop are down
    - 4 services with 4 instances on 3 hosts, 2 instances excluded from DNS.
    - 4 services
    - ✕ 2 down
    - "! 1 degraded"
    - "! 1 with a warning"
    - Health Service In DNS Hosts History Since Tags
    - ✕ down redis 0/1 1 1970-01-01 00:00:00 UTC
    - ✕ crashed shop 0/0 0 1970-01-01 00:00:00 UTC
    - "! degraded web 1/2 2 1970-01-01 00:00:00 UTC blue, v1, v10"
    - "! warning pg 1/1 1 1970-01-01 00:00:00 UTC"
    - "History from 1970-01-01 00:00:00 UTC until now: healthy unknown not running degraded down"
    - "The cluster's servers are registered as the service consul: 1 instance, all healthy."
the page Services takes no start of a container for a failure:
  - - The only service is running
    - 1 service with 1 instance on 2 hosts, 1 instance excluded from DNS.
    - 1 service
    - ○ 1 starting
    - Health Service In DNS Hosts History Since Tags
    - ○ starting web 0/1 1 1970-01-01 00:00:00 UTC
    - "History from 1970-01-01 00:00:00 UTC until now: healthy unknown not running degraded down"
    - "The cluster's servers are registered as the service consul: 1 instance, all healthy."
  - - Services / web
    - web is starting
    - The only instance has been excluded from DNS since 1970-01-01 00:00:00 UTC.
    - "!"
    - "1 instance: waiting for the first health check"
    - On host1.
    - web.service.consul
    - _web._tcp.service.consul
the page Services counts services by health, those that the search finds:
  - - redis is down
    - 3 services with 4 instances on 3 hosts, 2 instances excluded from DNS.
    - 1 service
    - "! 1 degraded"
the page Services shows 200 of many services, and how to see others:
  - - All 201 services are running
    - Showing 200 of 201 services. Search for part of a name, a tag or a host to see others.
the page Services does not take a cluster for empty of which it knows nothing:
  - - The service list is not available yet
    - This agent has not contacted a leader yet. View servers
the page Services has the servers themselves aside, and the commands for a first service:
  - - No services are registered yet
    - A container, on a host with a registrator
    - docker run -d -p 8080:80 -e SERVICE_NAME=web nginx
    - Any other service on this host
    - curl -X PUT http://127.0.0.1:8500/v1/agent/service/register -d '{"Name":"web","Port":8080}'
    - "The cluster's servers are registered as the service consul: 1 instance, all healthy."
