scripts/join.sh says plainly what is wrong a name instead of an address:
  - |
    scripts/join.sh: expected the IP address or a resolvable name of a host to join, received "host2" on the command line
scripts/join.sh says plainly what is wrong its own address:
  - |
    scripts/join.sh: 10.0.77.22 is this host's own address; pass the address of another member, or no address on the first host
scripts/join.sh says plainly what is wrong an unknown program:
  - |
    scripts/join.sh: --with: expected app, client or traefik, received "database"
scripts/join.sh says plainly what is wrong a floating address without Traefik:
  - |
    scripts/join.sh: --floating-ip and --entry-hook require Traefik; add --with traefik
scripts/join.sh says plainly what is wrong a floating address that is none:
  - |
    scripts/join.sh: --floating-ip: expected an IPv4 address without a prefix length, such as 192.168.1.50, received "10.0.77.50/24"
scripts/join.sh says plainly what is wrong a floating address and a hook:
  - |
    scripts/join.sh: --floating-ip cannot be combined with --entry-hook; use --floating-ip in your own network, and --entry-hook in a cloud
scripts/join.sh says plainly what is wrong a placeholder as the email address:
  - |
    scripts/join.sh: --https: Let's Encrypt refuses the email address "you@example.com", because example.com is only a placeholder. Replace it with your own email address
scripts/join.sh says plainly what is wrong a missing hook:
  - |
    scripts/join.sh: --entry-hook: cannot read the file "no-such-hook"; expected the path of a script
scripts/join.sh says plainly what is wrong a hook that is no script:
  - |
    scripts/join.sh: --entry-hook: /etc/passwd must begin with a line such as #!/bin/sh. Save it as UTF-8 without a byte order mark
scripts/join.sh says plainly what is wrong an unknown option:
  - |
    scripts/join.sh: unknown option "--join"; see scripts/join.sh --help
scripts/join.sh says plainly what is wrong an option in place of a value:
  - |
    scripts/join.sh: --https requires your email address; pass "" to return to plain HTTP
scripts/join.sh says plainly what is wrong a value for an option that takes none:
  - |
    scripts/join.sh: --secure takes no value, received "no"
scripts/join.sh says plainly what is wrong contradicting options:
  - |
    scripts/join.sh: --network cannot be combined with --no-network
scripts/join.sh says plainly what is wrong a name as an allowed source:
  - |
    scripts/join.sh: --allow-from: expected an IP address or a range such as 203.0.113.0/24, received "office"
scripts/join.sh says plainly what is wrong an allowed range with too long a prefix:
  - |
    scripts/join.sh: --allow-from: expected an IP address or a range such as 203.0.113.0/24, received "192.0.2.0/33"
scripts/join.sh says plainly what is wrong no allowed source and an allowed source:
  - |
    scripts/join.sh: --allow-from: "none" clears the list, and cannot be combined with addresses
scripts/join.sh says plainly what is wrong an invalid saved source:
  - |
    scripts/join.sh: ALLOW_FROM in compose/.env: expected an IP address or a range such as 203.0.113.0/24, received "192.0.2"
scripts/join.sh says plainly what is wrong a join token for an unsecured cluster:
  - |
    scripts/join.sh: --insecure cannot be combined with --secure or with a join token
scripts/join.sh says plainly what is wrong an address of another host:
  - |
    scripts/join.sh: 10.0.77.16 (set with --public-ip) is not an address of this host, which has 10.0.77.22 on lan0, 10.0.78.5 on lan1. If the host is behind NAT, use one of its local addresses that the other hosts can reach, or add --tunnel (docs/guides/nat.md)
scripts/join.sh says plainly what is wrong a name that cannot be a node:
  - |
    scripts/join.sh: "host_1" is not a valid node name; use --name to choose a name that contains only letters, digits and dashes
scripts/join.sh says plainly what is wrong no engine:
  - |
    scripts/join.sh: cannot use the Docker daemon at unix://FOLDER/sock: Cannot connect to the Docker daemon
scripts/join.sh says plainly what is wrong Docker from the snap:
  - |
    scripts/join.sh: Docker on this host is installed as a snap, which cannot start containers with no-new-privileges, but Rollcall's containers require that option. Back up your Docker volumes, because "snap remove docker" deletes them, and remove the snap. Install Docker Engine (https://docs.docker.com/engine/install/), then try again
scripts/join.sh says plainly what is wrong no such Compose:
  - |
    scripts/join.sh: cannot run the command in COMPOSE="no-such-compose"
scripts/join.sh says plainly what is wrong docker-compose 1 beside Docker 26:
  - |
    scripts/join.sh: docker-compose 1 cannot recreate containers on Docker 26. Install "docker compose", which is the package docker-compose-plugin in Docker's repository, or docker-compose-v2 on Ubuntu
scripts/join.sh says plainly what is wrong no route:
  - |
    scripts/join.sh: this host has no route to 10.99.0.1: RTNETLINK answers: Network is unreachable
scripts/join.sh says plainly what is wrong a name without an address:
  - |
    scripts/join.sh: expected the IP address or a resolvable name of a host to join, received "host2.invalid" in JOIN_IP in compose/.env
scripts/join.sh says plainly what is wrong a comment taken for a value:
  - |
    scripts/join.sh: expected the IP address or a resolvable name of a host to join, received "#" in JOIN_IP in compose/.env
scripts/join.sh says plainly what is wrong an address that was this host's:
  - |
    scripts/join.sh: this host's address has changed: compose/.env has PUBLIC_IP=10.0.77.9, but the host now has 10.0.77.22 on lan0, 10.0.78.5 on lan1. Run scripts/join.sh --public-ip 10.0.77.22
scripts/join.sh says plainly what is wrong a number that is none:
  - |
    scripts/join.sh: SERVERS in compose/.env: expected a number of at least 1, received "three"
scripts/join.sh says plainly what is wrong a link-local address to join:
  - |
    scripts/join.sh: fe80::1%lan0 on the command line is a link-local address, which is valid on only one network link; use an address that "ip -6 address show scope global" lists on that host
scripts/join.sh says plainly what is wrong a link-local address of its own:
  - |
    scripts/join.sh: FE80::1 (--public-ip) is a link-local address, which is valid on only one network link; use an address that "ip -6 address show scope global" lists on that host
scripts/join.sh says plainly what is wrong an IPv6 address to join from an IPv4 address:
  - |
    scripts/join.sh: fd77::16 cannot be reached from 10.0.78.5, because one address is IPv4 and the other is IPv6. Pass an address of the same family to --public-ip, or join through another address of that host
scripts/join.sh says plainly what is wrong the private network in an open cluster:
  - |
    scripts/join.sh: --network: this cluster is unsecured, so any host could join it and reach every container in the private network. Add --secure to secure the cluster, or --insecure to accept the risk
scripts/join.sh says plainly what is wrong projects in an open cluster:
  - |
    scripts/join.sh: --projects: this cluster is unsecured, so any host could join it and impersonate a project's database. Add --secure on each host, which secures an existing cluster without downtime (docs/guides/security.md)
scripts/join.sh says plainly what is wrong projects without the private network:
  - |
    scripts/join.sh: --projects requires the private network; add --network
scripts/join.sh says plainly what is wrong a project name that Compose does not give:
  - |
    scripts/join.sh: --projects: expected project names as listed by "docker compose ls", received "my.shop"
scripts/join.sh says plainly what is wrong a listener port that is no port:
  - |
    scripts/join.sh: NETWORK_LISTENER_PORT in compose/.env: expected a port number other than NETWORK_DNS_PORT (8654), received "65536"
scripts/join.sh says plainly what is wrong projects on Docker's nftables backend:
  - |
    scripts/join.sh: --projects: Docker on this host uses its nftables backend, which blocks traffic from other hosts to the containers of a project. Set "firewall-backend": "iptables" in /etc/docker/daemon.json, run "systemctl restart docker", which restarts all containers, then run this script again
scripts/join.sh says plainly what is wrong a missing image of the private network:
  - |
    scripts/join.sh: the image rollcall/network is missing, and this directory has no sources to build it from. On a host that has a clone of the repository, run scripts/images.sh network && scripts/join.sh --hand-out, then run the new join command here. Alternatively, unpack the release archive again
