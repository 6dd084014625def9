an agent that does not belong in the folder of a Consul agent, whose state would seem lost:
  - ==> <folder>/host1 contains Consul data (raft/raft.db), which Rollcall cannot read; choose a separate directory with -data-dir. To migrate the keys and the catalog, run "consul snapshot save FILE" while Consul is still running, then "registry snapshot restore FILE"
"an agent that does not belong for its name is taken, whoever it joins: both addresses are in both logs":
  - '* Failed to join <host2>:8301: the name "host2" is taken: <host2>:8301 has it; give <host3>:8301 a unique name with -node [name-taken <host2>:8301]'
  - '* Failed to join <host1>:8301: the name "host2" is taken: <host2>:8301 has it; give <host3>:8301 a unique name with -node [name-taken <host2>:8301]'
an agent that does not belong for its data directory was copied:
  - '[WARN] agent: Join failed: 1 error occurred: | * Failed to join <host2>:8301: the running agent "host2" at <host2>:8301 has the same node id; check for a copied data directory [same-node-id], retrying in 1s'
  - '[WARN] agent: this agent has no Raft log, so it is restarting with a new node ID reason="\"host3\" has the node id of \"host2\" at <host2>:8301, which lives in this cluster; check for a copied data directory [duplicate-node-id <host2>:8301]"'
a join of something that is no agent HTTP:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: an HTTP server responded; use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port)
    Failed to join any nodes.
a join of something that is no agent SSH:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: an SSH server responded; use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port)
    Failed to join any nodes.
a join of something that is no agent another banner:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: the response started with "220 mail ESMTP.."; use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port)
    Failed to join any nodes.
a join of something that is no agent somebody who says nothing:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: no response within 3 s; use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port)
    Failed to join any nodes.
a join of something that is no agent somebody who hangs up:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: the connection was closed without a response; use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port)
    Failed to join any nodes.
a join of something that is no agent nobody:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: dial tcp <target>: connect: connection refused)
    Failed to join any nodes.
a join of something that is no agent the WAN port of a server:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: "host2" is in a LAN pool, but this is a WAN port; join the LAN gossip port (8301), or use -wan on a server)
    Failed to join any nodes.
a join of something that is no agent what is no address:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: expected an address as host:port, received "<target>")
    Failed to join any nodes.
a join of something that is no agent the WAN pool joined at a LAN port:
  - |
    Error joining address '<host2>:8301': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <host2>:8301: "host1.dc1" is in the WAN pool, but this is a LAN port; join a server's WAN port (8302))
    Failed to join any nodes.
an address that is advertised or bound cannot be everybody:
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is 0.0.0.0); specify the address that other agents use to reach this host"
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is ::); specify the address that other agents use to reach this host"
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is ::); specify the address that other agents use to reach this host"
an address that is advertised or bound that nobody has is said at the start, and on both sides when nobody gets through to it:
  - "[WARN] serf: Refuting a suspicion: other agents could not reach this agent at <host3>:8301; if this continues, check that UDP and TCP traffic can reach that address, or choose a different -advertise address"
an address that is advertised or bound of another kind than the one bound, or of the loopback, is a warning:
  - "[WARN] agent: the advertised address <host1> and the bind address ::1 use different IP versions, so other agents cannot reach this agent without address translation; use the same IP version for -bind and -advertise"
