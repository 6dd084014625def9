the page Services says first what does not answer, and how many instances DNS leaves out:
  - - redis does not answer
    - 3 services with 4 instances on 3 hosts, 2 instances left out of DNS.
    - 3 services
    - ✕ 1 without an answer
    - "! 1 answering partly"
    - "! 1 with a warning"
    - Health Service Answering Hosts History Since Tags
    - ✕ no answer redis 0/1 1 1970-01-01 00:00:00 UTC
    - "! partly web 1/2 2 1970-01-01 00:00:00 UTC blue, v1, v10"
    - "! warning pg 1/1 1 1970-01-01 00:00:00 UTC"
    - "History from 1970-01-01 00:00:00 UTC until now: answered not known absent failed in part failed"
    - "The servers of this cluster are a service, too: consul, 1 instance, all answer."
the page Services has a service whose last container has crashed, among those that do not answer:
  - - redis and shop do not answer
    - 4 services with 4 instances on 3 hosts, 2 instances left out of DNS.
    - 4 services
    - ✕ 2 without an answer
    - "! 1 answering partly"
    - "! 1 with a warning"
    - Health Service Answering Hosts History Since Tags
    - ✕ no answer redis 0/1 1 1970-01-01 00:00:00 UTC
    - ✕ crashed shop 0/0 0 1970-01-01 00:00:00 UTC
    - "! partly web 1/2 2 1970-01-01 00:00:00 UTC blue, v1, v10"
    - "! warning pg 1/1 1 1970-01-01 00:00:00 UTC"
    - "History from 1970-01-01 00:00:00 UTC until now: answered not known absent failed in part failed"
    - "The servers of this cluster are a service, too: consul, 1 instance, all answer."
the page Services takes no start of a container for a failure:
  - - The one service runs
    - 1 service with 1 instance on 2 hosts, 1 instance left out of DNS.
    - 1 service
    - ○ 1 starting
    - Health Service Answering Hosts History Since Tags
    - ○ starting web 0/1 1 1970-01-01 00:00:00 UTC
    - "History from 1970-01-01 00:00:00 UTC until now: answered not known absent failed in part failed"
    - "The servers of this cluster are a service, too: consul, 1 instance, all answer."
  - - Services / web
    - web is starting
    - Its only instance is left out of DNS since 1970-01-01 00:00:00 UTC.
    - "!"
    - "1 instance: waiting for the first health check"
    - On host1.
    - web.service.consul
    - _web._tcp.service.consul
the page Services counts services by health, those that the search finds:
  - - redis does not answer
    - 3 services with 4 instances on 3 hosts, 2 instances left out of DNS.
    - 1 service
    - "! 1 answering partly"
the page Services shows 200 of many services, and how to see others:
  - - All 201 services run
    - "200 of 201 services: search for part of a name, a tag or a host to see others."
the page Services does not take a cluster for empty of which it knows nothing:
  - - The services are not known yet
    - This agent has not heard from a leader. See the servers
the page Services has the servers themselves aside, and the commands for a first service:
  - - No service is registered yet
    - A container, where a registrator runs
    - docker run -d -p 8080:80 -e SERVICE_NAME=web nginx
    - Anything else on this host
    - curl -X PUT http://127.0.0.1:8500/v1/agent/service/register -d '{"Name":"web","Port":8080}'
    - "The servers of this cluster are a service, too: consul, 1 instance, all answer."
