what to do when a command fails names the servers that are away, in place of a status code:
  - - "Error reading: 2 of 3 servers are away: host2, host3; -stale still reads"
    - A leader needs 2 that run; "recover -help" is for those that are lost for good.
  - "Error reading: registering: 2 of 3 servers are away: host2, host3"
what to do when a command fails does not promise an election to a server that has found no cluster:
  - - "Error reading: the agent has not found a cluster yet"
    - '"status" says what it waits for.'
what to do when a command fails leaves the message of Consul as it is:
  - - "2 of 3 servers are away: host2, host3."
    - A leader needs 2 that run; "recover -help" is for those that are lost for good.
what to do when a command fails does not blame servers that are not the reason:
  - - "Error reading: no leader, though all 3 known servers are alive"
    - "An election may be under way: try again."
  - - "Error reading: no leader, though the only known server is alive"
    - "An election may be under way: try again."
  - - "Error reading: 1 of 3 servers is away: host3"
    - "An election may be under way: try again."
  - - "Error reading: the agent knows no server"
    - '"join ADDRESS" makes it a member of a cluster.'
  - - "Error reading: the servers of dc2 have no leader"
    - "An election may be under way: try again."
what to do when a command fails does not doubt that an agent runs where one speaks, and says how it wants to be asked:
  - - "That port speaks TLS: -http-addr=https://… or CONSUL_HTTP_SSL=true asks so."
what to do when a command fails names the port of agents where none was given:
  - - Is an agent running there? -http-addr or CONSUL_HTTP_ADDR names another one.
    - "No port was given, so port 80 was asked; agents listen on 8500: HOST:8500"
what to do when a command fails says where the names are that the agent does not find, unless called as consul:
  - - '"catalog datacenters" lists those that are known.'
