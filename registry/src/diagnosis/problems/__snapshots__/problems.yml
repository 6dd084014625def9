problems are none where everything answers:
  - - All services are healthy
    - 1 service, 1 instance, 3 hosts. The cluster can tolerate 1 server failure.
problems are none where instances have no check that counts, and nothing says that these answer:
  - - All services are running
    - 1 service, 1 instance, 2 hosts. 1 instance has no health check.
  - - All services are running
    - 1 service, 1 instance, 2 hosts. 1 instance has no health check.
  - - All services are running
    - 1 service, 1 instance, 2 hosts. 1 instance has no health check.
problems tell of a host that is silent with what follows, as one problem:
  - - One problem needs attention
    - 3 services, 4 instances, 3 hosts. 1 instance is in DNS. 1 instance has no health check.
    - ✕
    - host3 is unreachable (since 1970-01-01 00:00:00 UTC)
    - Its 3 instances are excluded from DNS. There are no other healthy instances of grafana and redis. The cluster still has a quorum (2 of 3 servers) and cannot tolerate another failure.
    - What to do
problems name the check of a service that does not answer:
  - - One problem needs attention
    - 1 service, 1 instance, 2 hosts. 0 instances are in DNS.
    - ✕
    - redis is down
    - 'Its only instance, on host1, has been failing check "docker" since 1970-01-01 00:00:00 UTC: connection refused.'
    - View check
problems tell of instances that are out of DNS on purpose, with what answers instead:
  - - Two problems need attention
    - 2 services, 3 instances, 3 hosts. 1 instance is in DNS. 1 instance has no health check.
    - "!"
    - web on host1 is being stopped
    - Excluded from DNS since 1970-01-01 00:00:00 UTC while the container shuts down. 1 other instance is healthy.
    - View instance
    - "!"
    - redis on host2 is in maintenance mode
    - "Excluded from DNS since 1970-01-01 00:00:00 UTC: new disk. There are no other healthy instances of redis."
    - View instance
problems tell of the registrator instead of each instance that it does not report:
  - - One problem needs attention
    - 2 services, 2 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - The registrator on host1 has not reported
    - "Until the registrator reports again, 2 instances on this host are excluded from DNS: redis and web."
    - What to do
problems tell of a check of a host instead of each instance on it:
  - - One problem needs attention
    - 2 services, 2 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - host1 is failing check "disk"
    - "Output: full. Its 2 instances are excluded from DNS."
    - View check
problems are one row for many of a kind:
  - - One problem needs attention
    - 6 services, 6 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - 6 services have no healthy instances
    - a, b, c and 3 more.
    - View services
problems come with the servers that are needed while there is no leader:
  - - One problem needs attention
    - 1 host. No services are registered yet.
    - ✕
    - The cluster has no leader
    - 1 of 3 servers is reachable, but a quorum requires 2. DNS names still resolve, but writes fail.
    - View servers
problems warn of two servers, which agree only together, and not of one that was meant to be alone:
  - - One problem needs attention
    - 2 hosts. No services are registered yet.
    - "!"
    - The cluster cannot tolerate a server failure
    - The cluster has 2 servers and needs both for a quorum. Add a third server to tolerate one failure.
    - View servers
problems name the hosts with each version of Rollcall while there are several:
  - - One problem needs attention
    - 3 hosts. No services are registered yet.
    - "!"
    - Agents are running different versions of Rollcall
    - 0.2.0 on golden and host1; 0.3.0 on host2. The newer agents use only the features of the oldest version until every agent is upgraded.
    - View hosts
problems give the reason for the maintenance of a host, if there is one:
  - - One problem needs attention
    - 1 host. No services are registered yet.
    - "!"
    - golden is in maintenance mode
    - How to end maintenance
  - - One problem needs attention
    - 1 host. No services are registered yet.
    - "!"
    - golden is in maintenance mode
    - "Reason: new disk."
    - How to end maintenance
problems do not speak of the only instance on a host where there are more:
  - - One problem needs attention
    - 1 service, 3 instances, 2 hosts. 1 instance is in DNS. 1 instance has no health check.
    - ✕
    - 2 of 3 instances of web are unhealthy and excluded from DNS
    - An instance on host1 is failing check "a-up". 1 other instance is healthy.
    - View check
problems name agents that do not let this one in, ask for the name of another, or get no datagrams:
  - - Three problems need attention
    - 3 hosts. No services are registered yet.
    - ✕
    - golden is rejected by the agent at 10.0.0.8:8301
    - "Reason: it is full."
    - View hosts
    - ✕
    - Two agents are named host3
    - The agent at 10.0.0.3:8301 already has this name, so the agent at 10.0.0.9:8301 cannot join. Start the second agent with a different -node name.
    - View hosts
    - "!"
    - host2 is reachable over TCP, but not over UDP
    - Failure detection is slower without UDP. After a Docker restart, a stale connection tracking entry can cause this, and the problem clears automatically. Otherwise, make sure that firewalls and published ports allow UDP port 8301 in both directions.
    - View hosts
