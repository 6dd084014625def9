scripts/join.sh starts the containers a member is shown the cluster, a name that a container found, and the next steps:
  - |
    join: public address 10.0.78.5: compose/.env says so. Also here: 10.0.77.22 on lan0. To choose another: --public-ip ADDRESS
    join: containers ask for names at 172.17.0.1
    join: wrote compose/.env: NODE_NAME=host1 PUBLIC_IP=10.0.78.5 JOIN_IP=10.0.78.9 DNS_BIND=172.17.0.1 DOCKER_GID=GROUP DOCKER_SOCKET=FOLDER/sock COMPOSE_PROJECT_NAME=rollcall 
    join: starting: docker compose up -d, in compose/
    join: new commands in FOLDER/bin: registry registrator
    join: host1 is a member:
      host1 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
      host2 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
      host3 10.0.77.22:8301 alive server 1.14.11 2 dc1 <all>
    join: on another host, from its own copy of this repository ("scripts/join.sh --hand-out" prints a line for hosts without one):
      scripts/join.sh 10.0.78.5            (--with app or --with client runs the demo programs there)
    join: on this one:
      dig @172.17.0.1 consul.service.consul
      registry members
      http://10.0.78.5:8500/ui/            (in a browser: what runs where, what is wrong, what happened)
      registrator explain rollcall-registry-1            (or any other container: why is it a service, or none?)
    join: names work: a container on host1 asked for host2.node.consul, and got 10.0.77.16
    join: open: everybody who reaches 10.0.78.5 may read and change everything; scripts/join.sh --secure protects the cluster while it works
scripts/join.sh starts the containers a host is no member before a leader is known, and says until when:
  - |
    join: public address 10.0.78.5: compose/.env says so. Also here: 10.0.77.22 on lan0. To choose another: --public-ip ADDRESS
    join: containers ask for names at 172.17.0.1
    join: wrote compose/.env: NODE_NAME=host1 PUBLIC_IP=10.0.78.5 JOIN_IP=10.0.78.9 DNS_BIND=172.17.0.1 DOCKER_GID=GROUP DOCKER_SOCKET=FOLDER/sock COMPOSE_PROJECT_NAME=rollcall 
    join: starting: docker compose up -d, in compose/
    join: new commands in FOLDER/bin: registry registrator
    join: host1 is ready, and there is no leader yet:
      host1 a alive server
      host2 a alive server
    join: 2 servers are here; a new cluster begins when there are as many as its first host waits for (SERVERS in its compose/.env)
    join: until then no name is found and nothing can be written
    join: on another host, from its own copy of this repository ("scripts/join.sh --hand-out" prints a line for hosts without one):
      scripts/join.sh 10.0.78.5            (--with app or --with client runs the demo programs there)
    join: on this one, when it has begun:
      dig @172.17.0.1 consul.service.consul
      registry members
      http://10.0.78.5:8500/ui/            (in a browser: what runs where, what is wrong, what happened)
      registrator explain rollcall-registry-1            (or any other container: why is it a service, or none?)
    join: open: everybody who reaches 10.0.78.5 may read and change everything; scripts/join.sh --secure protects the cluster while it works
scripts/join.sh starts the containers a host that the cluster refuses is told why, and what to do:
  - |
    scripts/join.sh: the cluster does not take this host in: Failed to join 10.0.78.9:8301: the name "host1" is taken: 10.0.78.9:8301 has it. Run scripts/join.sh --name ANOTHER
scripts/join.sh starts the containers names a command that fails where nobody thought of it:
  - |
    scripts/join.sh: ended with code 7 at line LINE, registry=$(container_name registry)
scripts/join.sh starts the containers names the resolver that has port 53, and how to have it leave:
  - - 'scripts/join.sh: dnsmasq (process 12) has the port 172.17.0.1:53, where containers ask for names. "scripts/host-dns.sh dnsmasq --apply" has it leave that address to the registry, and ask there for names under .consul; then run this again'
scripts/join.sh starts the containers shows the end of what Compose said when it fails, and names the file with all:
  - |2
      (all output is in FOLDER/LOG)
    scripts/join.sh: starting did not succeed, see above
scripts/join.sh starts the containers loads the images of a released archive once, unless they are for another processor:
  - |
    scripts/join.sh: the images are for amd64, and Docker is for arm64 here; build them from a clone of the repository on this host
scripts/join.sh starts the containers builds images anew that were made from other sources, before anything is stopped:
  - - "join: building registry registrator anew: they were made from other sources than these"
    - "join: new commands in FOLDER/bin: registry registrator"
scripts/join.sh starts the containers begins no second protected cluster on a host that has lost its data:
  - |
    scripts/join.sh: compose/.env says that this host belongs to a protected cluster, and its data is gone. To come back: scripts/join.sh --secure ADDRESS TOKEN, with the address of a member, where "registry secure join-token" makes the token. To begin a new cluster: scripts/join.sh --secure
scripts/join.sh starts the containers --hand-out does so also where nothing is handed out unasked, and leaves no half of an archive:
  - |
    scripts/join.sh: could not pack the images, see above; this takes twice their size in the folder of Docker for a moment
