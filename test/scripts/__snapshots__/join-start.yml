scripts/join.sh starts the containers a member is shown the cluster, a name that a container found, and the next steps:
  - |
    join: using the public address 10.0.78.5 (set in compose/.env). This host also has 10.0.77.22 on lan0; to choose another address, use --public-ip ADDRESS
    join: the DNS address for containers is 172.17.0.1
    join: wrote compose/.env: NODE_NAME=host1 PUBLIC_IP=10.0.78.5 JOIN_IP=10.0.78.9 DNS_BIND=172.17.0.1 DOCKER_GID=GROUP DOCKER_SOCKET=FOLDER/sock COMPOSE_PROJECT_NAME=rollcall 
    join: starting: docker compose up -d, in compose/
    join: installed commands in FOLDER/bin: registry registrator
    join: host1 is a member of the cluster:
      host1 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
      host2 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
      host3 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
    join: host1 is a voter. Voters in the cluster: 3
    join: to add another host, run this in a copy of the repository on that host (if it has no copy, get a join command with "scripts/join.sh --hand-out"):
      scripts/join.sh 10.0.78.5            (add --with app or --with client to run the demo there)
    join: commands to try on this host:
      dig @172.17.0.1 consul.service.consul
      registry members
      http://10.0.78.5:8500/ui/            (web UI: services, problems and recent events)
      registrator explain rollcall-registry-1            (shows why a container is or is not registered)
    join: DNS works: a container on host1 resolved host2.node.consul to 10.0.77.16
    join: warning: this cluster is unsecured, so any machine that reaches this host from a private address can read and change all of its data. Run scripts/join.sh --secure to secure it without downtime
scripts/join.sh starts the containers a member of a secured cluster is told last how to use the token, with a command that works as typed:
  - - "join: the management token was printed when the cluster was secured"
    - "join: to use the token in this shell, run this command and paste the token:"
    - "  printf 'Token: ' && read -rs CONSUL_HTTP_TOKEN && echo && export CONSUL_HTTP_TOKEN && registry status"
    - 'join: to open the web UI over ssh, run "docker rollcall connect USER@HOST" and then "docker rollcall ui" on your own machine'
scripts/join.sh starts the containers a member without a vote is told why, and how to check:
  - - "join: warning: REASON"
    - 'join: the leader grants the vote automatically. Before you stop any server, check that the Voter column of this command shows "true":'
    - "  registry operator raft list-peers"
scripts/join.sh starts the containers a host is no member before a leader is known, and says until when:
  - |
    join: using the public address 10.0.78.5 (set in compose/.env). This host also has 10.0.77.22 on lan0; to choose another address, use --public-ip ADDRESS
    join: the DNS address for containers is 172.17.0.1
    join: wrote compose/.env: NODE_NAME=host1 PUBLIC_IP=10.0.78.5 JOIN_IP=10.0.78.9 DNS_BIND=172.17.0.1 DOCKER_GID=GROUP DOCKER_SOCKET=FOLDER/sock COMPOSE_PROJECT_NAME=rollcall 
    join: starting: docker compose up -d, in compose/
    join: installed commands in FOLDER/bin: registry registrator
    join: host1 is ready, but the cluster has no leader yet:
      host1 a alive server
      host2 a alive server
    join: servers so far: 2. A new cluster starts when it has as many servers as its first host expects (SERVERS in that host's compose/.env)
    join: until then, service names do not resolve and writes fail
    join: warning: host1 has no vote yet, because the cluster has not started
    join: the leader grants the vote automatically. Before you stop any server, check that the Voter column of this command shows "true":
      registry operator raft list-peers
    join: to add another host, run this in a copy of the repository on that host (if it has no copy, get a join command with "scripts/join.sh --hand-out"):
      scripts/join.sh 10.0.78.5            (add --with app or --with client to run the demo there)
    join: commands to try on this host, after the cluster has started:
      dig @172.17.0.1 consul.service.consul
      registry members
      http://10.0.78.5:8500/ui/            (web UI: services, problems and recent events)
      registrator explain rollcall-registry-1            (shows why a container is or is not registered)
    join: warning: this cluster is unsecured, so any machine that reaches this host from a private address can read and change all of its data. Run scripts/join.sh --secure to secure it without downtime
scripts/join.sh starts the containers a host that the cluster refuses is told why, and what to do:
  - |
    scripts/join.sh: the cluster rejected this host: Failed to join 10.0.78.9:8301: the name "host1" is taken: 10.0.78.9:8301 has it [name-taken 10.0.78.9:8301]. Choose another name with scripts/join.sh --name NAME
scripts/join.sh starts the containers names a command that fails where nobody thought of it:
  - |
    scripts/join.sh: "docker inspect --format {{.Name}} c1" exited with status 7
scripts/join.sh starts the containers names the resolver that has port 53, and how to have it leave:
  - - 'scripts/join.sh: dnsmasq (process 12) is using 172.17.0.1:53, which the agent needs for DNS. Run "scripts/host-dns.sh dnsmasq --apply" to free that address and forward .consul queries to the agent, then run this script again'
scripts/join.sh starts the containers shows the end of what Compose said when it fails, and names the file with all:
  - |2
      (the full output is in FOLDER/LOG)
    scripts/join.sh: could not start the containers; see the error above
scripts/join.sh starts the containers loads the images of a released archive once, unless they are for another processor:
  - |
    scripts/join.sh: the images are built for amd64, but Docker on this host runs on arm64; build the images from a clone of the repository on this host
scripts/join.sh starts the containers builds images anew that were made from other sources, before anything is stopped:
  - - "join: rebuilding registry registrator, because the sources have changed"
    - "join: installed commands in FOLDER/bin: registry registrator"
scripts/join.sh starts the containers begins no second protected cluster on a host that has lost its data:
  - |
    scripts/join.sh: according to compose/.env this host belongs to a secured cluster, but its data is missing. To rejoin, create a token on a member with "registry secure join-token", then run scripts/join.sh ADDRESS TOKEN with that member's address. To create a new cluster instead, run scripts/join.sh --secure
scripts/join.sh starts the containers --hand-out does so also where nothing is handed out unasked, and leaves no half of an archive:
  - |
    scripts/join.sh: could not pack the images (see above); Docker temporarily needs twice their size in free disk space
