a host that missed a change of the gossip key says so alone, as do its requests and the other hosts, until it has the key:
  - "s3 is not let in by the agent at 10.0.0.1:8301 | It says: No installed keys could decrypt the message; the remote agent uses different keys, so compare the output of \"keyring -list\" on that agent with this agent's -encrypt value and its keyring file, if it has one. Also at 10.0.0.2:8301. On the host that lacks the gossip key of the cluster: stop the agent, delete serf/*.keyring in its data directory, and start it with -encrypt and the key that the others list. In a cluster that protects itself, \"registry secure join-token\" on a server lets a host join again. | 10.0.0.1> registry keyring -list"
  - - s3 runs, but is not let in
    - "It has other gossip keys than this host. The cluster still agrees: 2 of 3 servers, and can lose none."
a host with another datacenter has the words of the log, as have the others, until it is started with theirs:
  - - 's4 is not let in by the agent at SERVER:8301 | It says: the agent is in datacenter "home", not "dc1"; start it with -datacenter=dc1, or connect the servers with -join-wan [other-datacenter]. Also at SERVER:8301 and SERVER:8301. | SERVER> registry members'
    - 's4 runs, but is not let in | The reason: the agent is in datacenter "home", not "dc1"; start it with -datacenter=dc1, or connect the servers with -join-wan [other-datacenter]. The cluster still agrees: 3 of 4 servers, and can lose none. | s4> registry status'
a host with another datacenter is not told to wait for more servers when it is new, and a join typed by mistake leaves no problem in a cluster:
  - One thing needs attention
datacenters two that came into the pool before one had a cluster are named everywhere, until one is renamed:
  - Two clusters are called dc1 | b1.dc1 at 10.3.0.1:8302 and SERVER at ADDRESS:8302 are not of one cluster, and requests of other datacenters for dc1 go to either. Start the agents of one with another -datacenter. | > registry members -wan
datacenters one that cannot be reached is one problem, until it is back or forced to leave:
  - 'The datacenter dc2 cannot be reached | None of its servers answers: x1.dc2. Requests and names for it fail. Servers have to reach each other at ports 8300 and 8302. If it is gone for good, "registry force-leave x1.dc2" removes a server. | > registry members -wan'
