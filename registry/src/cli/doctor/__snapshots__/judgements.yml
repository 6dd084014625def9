"the checks of doctor ports: what to do depends on what has them":
  - That process is a DNS resolver for this host. Move the agent to another port with -server-port, and configure the resolver to forward queries to that port. Run scripts/host-dns.sh for instructions.
"the checks of doctor configuration: warnings, and options that count at the next start only":
  - The agent is still running with its previous configuration, but would fail to restart. Fix the error, then check the result with "registry validate /etc/rollcall".
"the checks of doctor members and speed: keys that some lack, servers that hardly follow, an agent that is late":
  - a gossip encryption key is missing on 2 members
  - - "host2 is lagging behind the leader: last contact 3s ago, 800 log entries behind"
    - the agent's event loop is delayed by 900 ms on average
"the checks of doctor dns: a host whose own resolver knows no names of the cluster is no fault, and a silent one is":
  - the resolver 10.0.0.2:53 and the agent return different addresses for consul.service.consul; the resolver returns 192.0.2.1
  - Restart the agent with a different -recursor, or replace -recursor with -resolv-file=/etc/resolv.conf. If you set up this host with scripts/join.sh, remove RECURSOR from compose/.env and run the script again.
  - the agent forwards external DNS queries to the host's DNS servers, but gets no response
"the checks of doctor host: clocks apart, few open files, a folder of another user, an API that is open to all":
  - - "this host's clock differs from the clocks of the other servers: host2 60 minutes behind, host3 60 minutes behind"
    - "some clocks differ from this host's clock: host2 10 seconds ahead"
"the checks of doctor host: an API that is open to the internet is a fault, and in a private network the default":
  - anyone who can reach 203.0.113.7 on port 8500 can read and change everything through the HTTP API
