problems are none where everything answers:
  - - Everything answers
    - 1 service, 1 instance, 3 hosts. One of the 3 servers may fail.
problems are none where instances have no check that counts, and nothing says that these answer:
  - - Everything runs
    - 1 service, 1 instance, 2 hosts. 1 instance is not checked.
  - - Everything runs
    - 1 service, 1 instance, 2 hosts. 1 instance is not checked.
  - - Everything runs
    - 1 service, 1 instance, 2 hosts. 1 instance is not checked.
problems tell of a host that is silent with what follows, as one problem:
  - - One thing needs attention
    - 3 services, 4 instances, 3 hosts. 1 instance is in DNS. 1 instance is not checked.
    - ✕
    - host3 has not been heard from since 1970-01-01 00:00:00 UTC
    - "Its 3 instances are out of DNS. Nothing else answers for grafana and redis. The cluster still agrees: 2 of 3 servers, and can lose none."
    - What to do
problems name the check of a service that does not answer:
  - - One thing needs attention
    - 1 service, 1 instance, 2 hosts. 0 instances are in DNS.
    - ✕
    - redis does not answer
    - 'Its only instance, on host1, has failed its check "docker" since 1970-01-01 00:00:00 UTC: connection refused.'
    - See the check
problems tell of instances that are out of DNS on purpose, with what answers instead:
  - - Two things need attention
    - 2 services, 3 instances, 3 hosts. 1 instance is in DNS. 1 instance is not checked.
    - "!"
    - web on host1 is being stopped
    - Out of DNS since 1970-01-01 00:00:00 UTC, while its container finishes. 1 other instance answers.
    - See the instance
    - "!"
    - redis on host2 is in maintenance
    - "Out of DNS since 1970-01-01 00:00:00 UTC: new disk. Nothing else answers for redis."
    - See the instance
problems tell of the registrator instead of each instance that it does not report:
  - - One thing needs attention
    - 2 services, 2 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - The registrator on host1 has not reported
    - "Until it does, DNS leaves out its 2 instances there: redis and web."
    - What to do
problems tell of a check of a host instead of each instance on it:
  - - One thing needs attention
    - 2 services, 2 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - host1 fails its check "disk"
    - "It says: full. DNS leaves out its 2 instances."
    - See the check
problems are one row for many of a kind:
  - - One thing needs attention
    - 6 services, 6 instances, 2 hosts. 0 instances are in DNS.
    - ✕
    - 6 services have no healthy instance
    - a, b, c and 3 more.
    - See the services
problems come with the servers that are needed while there is no leader:
  - - One thing needs attention
    - One host runs, and nothing is registered yet.
    - ✕
    - The cluster has no leader
    - 1 of 3 servers answers, and 2 are needed. Names still resolve; nothing can be written.
    - See the servers
problems warn of two servers, which agree only together, and not of one that was meant to be alone:
  - - One thing needs attention
    - Two hosts run, and nothing is registered yet.
    - "!"
    - The cluster can lose no server
    - It has 2 servers, and they agree only together. With a third one, any of them may fail.
    - See the servers
problems name the hosts with each version of Rollcall while there are several:
  - - One thing needs attention
    - Three hosts run, and nothing is registered yet.
    - "!"
    - Agents run different versions of Rollcall
    - 0.2.0 on golden and host1; 0.3.0 on host2. The newer ones keep to what the oldest one knows until it is upgraded.
    - See the hosts
problems give the reason for the maintenance of a host, if there is one:
  - - One thing needs attention
    - One host runs, and nothing is registered yet.
    - "!"
    - golden is in maintenance
    - How to end it
  - - One thing needs attention
    - One host runs, and nothing is registered yet.
    - "!"
    - golden is in maintenance
    - "The reason: new disk."
    - How to end it
problems do not speak of the only instance on a host where there are more:
  - - One thing needs attention
    - 1 service, 3 instances, 2 hosts. 1 instance is in DNS. 1 instance is not checked.
    - ✕
    - 2 of 3 instances of web are out of DNS
    - One on host1 fails its check "a-up". 1 other instance answers.
    - See the check
problems name agents that do not let this one in, ask for the name of another, or get no datagrams:
  - - Three things need attention
    - Three hosts run, and nothing is registered yet.
    - ✕
    - golden is not let in by the agent at 10.0.0.8:8301
    - "It says: it is full."
    - See the hosts
    - ✕
    - Two agents are called host3
    - "The one at 10.0.0.3:8301 has the name, and the one at 10.0.0.9:8301 does not get in: start that with another -node."
    - See the hosts
    - "!"
    - host2 is reached over TCP, but not over UDP
    - Failures are then noticed late. After a restart of Docker, a stale entry of connection tracking does this, and it ends by itself. Otherwise firewalls and published ports have to let UDP port 8301 through, both ways.
    - See the hosts
