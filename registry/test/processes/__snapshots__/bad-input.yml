an agent that does not belong in the folder of a Consul agent, whose state would seem lost:
  - '==> <folder>/host1 has the state of a Consul agent (raft/raft.db), which this one cannot read: give it a folder of its own with -data-dir. Keys and the catalog come along with "consul snapshot save FILE" while Consul still runs, and "registry snapshot restore FILE" here'
"an agent that does not belong for its name is taken, whoever it joins: both addresses are in both logs":
  - '* Failed to join <host2>:8301: the name "host2" is taken: <host2>:8301 has it and <host3>:8301 asks for it; give one another with -node'
  - '* Failed to join <host1>:8301: the name "host2" is taken: <host2>:8301 has it and <host3>:8301 asks for it; give one another with -node'
an agent that does not belong for its data directory was copied:
  - '[WARN] agent: Join failed: 1 error occurred: | * Failed to join <host2>:8301: the agent "host2" at <host2>:8301 lives and has the same node id; was its data directory copied?, retrying in 1s'
  - '[WARN] agent: this agent has no log of a cluster, so it takes a new node id and starts again reason="\"host3\" has the node id of \"host2\" at <host2>:8301, which lives; was its data directory copied?"'
a join of something that is no agent HTTP:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: an HTTP server answered; expected the gossip port of an agent there, 8301 unless its -serf-lan-port says otherwise)
    Failed to join any nodes.
a join of something that is no agent SSH:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: an SSH server answered; expected the gossip port of an agent there, 8301 unless its -serf-lan-port says otherwise)
    Failed to join any nodes.
a join of something that is no agent another banner:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: the answer began with "220 mail ESMTP.."; expected the gossip port of an agent there, 8301 unless its -serf-lan-port says otherwise)
    Failed to join any nodes.
a join of something that is no agent somebody who says nothing:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: nothing was answered within 3 s; expected the gossip port of an agent there, 8301 unless its -serf-lan-port says otherwise)
    Failed to join any nodes.
a join of something that is no agent somebody who hangs up:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: the connection was closed without an answer; expected the gossip port of an agent there, 8301 unless its -serf-lan-port says otherwise)
    Failed to join any nodes.
a join of something that is no agent nobody:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: dial tcp <target>: connect: connection refused)
    Failed to join any nodes.
a join of something that is no agent the WAN port of a server:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: "host2" is of a LAN pool and this is a WAN port: join a gossip port (8301), or from a server with -wan)
    Failed to join any nodes.
a join of something that is no agent what is no address:
  - |
    Error joining address '<target>': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <target>: expected an address as host:port, received "<target>")
    Failed to join any nodes.
a join of something that is no agent the WAN pool joined at a LAN port:
  - |
    Error joining address '<host2>:8301': Unexpected response code: 500 (1 error occurred:
    	* Failed to join <host2>:8301: "host1.dc1" is of the WAN pool and this is a LAN port: join the WAN port of a server (8302))
    Failed to join any nodes.
an address that is advertised or bound cannot be everybody:
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is 0.0.0.0); specify the address that other agents use to reach this host"
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is ::); specify the address that other agents use to reach this host"
  - - "==> Advertise address cannot be 0.0.0.0, :: or [::] (advertise_addr is ::); specify the address that other agents use to reach this host"
an address that is advertised or bound that nobody has is said at the start, and on both sides when nobody gets through to it:
  - "[WARN] serf: Refuting a suspicion: others got no answer from this agent at <host3>:8301; if this goes on, see that UDP and TCP get through to it, or choose another -advertise"
an address that is advertised or bound of another kind than the one bound, or of the loopback, is a warning:
  - "[WARN] agent: the advertised address <host1> and the bind address ::1 use different IP versions, so other agents cannot reach this agent without address translation; use the same IP version for -bind and -advertise"
