"the checks of doctor ports: what to do depends on what has them":
  - "It is a resolver of this host. Give the agent another port (-server-port), where the resolver asks it: scripts/host-dns.sh prints how."
"the checks of doctor configuration: warnings, and options that count at the next start only":
  - The agent goes on as it was started, and would not start again. Correct it; "registry validate /etc/rollcall" says whether all is right.
"the checks of doctor members and speed: keys that some lack, servers that hardly follow, an agent that is late":
  - 2 members lack a gossip key that others have
  - - "host2 hardly follows the leader: last contact 3s ago, 800 entries of the log behind"
    - the agent acts 900 ms late on average
"the checks of doctor dns: a host whose own resolver knows no names of the cluster is no fault, and a silent one is":
  - "the resolver 10.0.0.2:53 has an answer of its own for consul.service.consul: 192.0.2.1"
  - Start it with another -recursor, or with -resolv-file=/etc/resolv.conf in its place. On a host of scripts/join.sh, remove RECURSOR from compose/.env and run that again.
  - the agent passes other names on to the name servers of its host, and gets no answer
"the checks of doctor host: clocks apart, few open files, a folder of another user, an API that is open to all":
  - - "the clock of this host differs from the others: host2 60 min behind, host3 60 min behind"
    - "clocks differ from that of this host: host2 10 s ahead"
"the checks of doctor host: an API that is open to the internet is a fault, and in a private network the default":
  - everybody who reaches 203.0.113.7 may read and change everything, over HTTP at port 8500
