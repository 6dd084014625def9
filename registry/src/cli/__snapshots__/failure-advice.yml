what to do when a command fails names the servers that are away, in place of a status code:
  - - "Error reading: 2 of 3 servers are down: host2, host3; you can still read with -stale"
    - Electing a leader requires 2 running servers. If the failed servers cannot be restarted, see "registry recover -help".
  - "Error reading: registering: 2 of 3 servers are down: host2, host3"
what to do when a command fails does not promise an election to a server that has found no cluster:
  - - "Error reading: the agent has not found a cluster yet"
    - Run "registry status" to see what the agent is waiting for.
what to do when a command fails leaves the message of Consul as it is:
  - - "2 of 3 servers are down: host2, host3."
    - Electing a leader requires 2 running servers. If the failed servers cannot be restarted, see "registry recover -help".
what to do when a command fails does not blame servers that are not the reason:
  - - "Error reading: there is no leader, although all 3 known servers are alive"
    - An election may be in progress. Try again in a few seconds.
  - - "Error reading: there is no leader, although the only known server is alive"
    - An election may be in progress. Try again in a few seconds.
  - - "Error reading: 1 of 3 servers is down: host3"
    - An election may be in progress. Try again in a few seconds.
  - - "Error reading: the agent does not know of any servers"
    - Run "registry join ADDRESS" to join a cluster.
  - - "Error reading: datacenter dc2 has no leader"
    - An election may be in progress. Try again in a few seconds.
what to do when a command fails does not doubt that an agent runs where one speaks, and says how it wants to be asked:
  - - That port requires TLS. Use -http-addr=https://… or set CONSUL_HTTP_SSL=true.
what to do when a command fails names the port of agents where none was given:
  - - Check that an agent is running at that address. To use another agent, set -http-addr or CONSUL_HTTP_ADDR.
    - "The address has no port, so port 80 was used. Agents listen on port 8500 by default: try HOST:8500"
what to do when a command fails says where the names are that the agent does not find, unless called as consul:
  - - Run "registry catalog datacenters" to list the known datacenters.
