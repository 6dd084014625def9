status fits a screen of 80 by 24 with three hosts and ten services:
  - |-
    All services are healthy
    10 services, 30 instances, 3 hosts.
    Leader: host1 (elected 2 hours ago). 3 servers; can tolerate 1 failure.

    Host   Address   Role    Health   Instances
    host1  10.0.0.1  leader  healthy  10
    host2  10.0.0.2  server  healthy  10
    host3  10.0.0.3  server  healthy  10

    Service    Instances  Passing  Warning  Critical  Hosts
    service1   3          3        0        0         host1, host2, host3
    service2   3          3        0        0         host1, host2, host3
    service3   3          3        0        0         host1, host2, host3
    service4   3          3        0        0         host1, host2, host3
    service5   3          3        0        0         host1, host2, host3
    service6   3          3        0        0         host1, host2, host3
    service7   3          3        0        0         host1, host2, host3
    service8   3          3        0        0         host1, host2, host3
    service9   3          3        0        0         host1, host2, host3
    service10  3          3        0        0         host1, host2, host3

    4 minutes ago  web registered on host1
    4 minutes ago  web registered on host2
status counts what is well of many hosts and services, and shows the others:
  - - 298 hosts are healthy. To list them all, run "registry members -health".
    - 999 services are healthy. To list them all, run "registry services".
status names the next step below each problem, and ends with 2:
  - "  > on host2: registry maint -disable"
status speaks of one server and of two as people do:
  - - "Leader: host1 (elected 2 hours ago). 1 server; cannot tolerate a failure."
    - "Leader: host1 (elected 2 hours ago). 2 servers; cannot tolerate a failure."
  - The cluster has no leader, so this output is based on the local data of host1 and may be out of date. The only known server is reachable. An election may be in progress.
status says what one agent knows while there is no leader:
  - - "There is no leader. 2 of 3 servers are down: host2, host3."
    - "The cluster has no leader, so this output is based on the local data of host1 and may be out of date. 2 of 3 servers are down: host2, host3. Electing a leader requires 2 running servers."
status is the answer of the agent with -format=json, and says that Consul lacks the command:
  - "Error: the agent does not support this command, probably because it runs Consul"
services lists all with the health of their instances:
  - - Service   Instances  Passing  Warning  Critical  Hosts
    - service1  3          3        0        0         1, 2, 3, 4, 5, 6 and 24 more
services shows the instances of one, with the reason why some do not answer:
  - - web is down
    - web.service.consul
    - ""
    - Host   Address       Instance  Health
    - "host1  [fd00::1]:80  web-1     in maintenance for 60 minutes: new disk"
services names others for an unknown one, and ends with 2:
  - - There is no service named wbe. Did you mean web?
    - "If the container is running, run this on its host to see why it is not registered: registrator explain CONTAINER"
leader is missing for a reason, and the command ends with 1:
  - "The agent on host1 reports no leader. 2 of 3 servers are down: host2, host3. Electing a leader requires 2 running servers."
members -health has the slow one first:
  - - Node   Type    Health   Last contact  Entries behind  Round trip
    - host3  server  slow     13 ms         0               81 ms
    - host1  leader  healthy  -             0               1.0 ms
    - host2  server  healthy  13 ms         2               1.0 ms
members -health names the right that a token lacks for the logs of the servers:
  - - "Cannot show the servers' replication progress: the token lacks operator:read"
members -health does without distances on an agent that has found no cluster:
  - host1  server  healthy  -             -               -
members -health does without what only a leader knows:
  - - host3  server  slow     -             -               81 ms
    - The cluster has no leader, so replication progress is unknown. Run "registry status" to find the cause.
