scripts/join.sh says plainly what is wrong a name instead of an address:
  - |
    scripts/join.sh: expected the address of a host to join, or a name that has one, received "host2" as the host to join
scripts/join.sh says plainly what is wrong its own address:
  - |
    scripts/join.sh: 10.0.77.22 is this host itself; give the address of another member, or none on the first host
scripts/join.sh says plainly what is wrong an unknown program:
  - |
    scripts/join.sh: --with: expected app, client or traefik, received "database"
scripts/join.sh says plainly what is wrong an unknown option:
  - |
    scripts/join.sh: unknown option "--join"; see scripts/join.sh --help
scripts/join.sh says plainly what is wrong an address of another host:
  - |
    scripts/join.sh: 10.0.77.16 (you chose it) is no address of this host, which has: 10.0.77.22 on lan0, 10.0.78.5 on lan1. Behind address translation, give the address that is on this host and reachable from the others
scripts/join.sh says plainly what is wrong a name that cannot be a node:
  - |
    scripts/join.sh: the host name "host_1" cannot be a node's name (letters, digits, dashes); choose one with --name
scripts/join.sh says plainly what is wrong no engine:
  - |
    scripts/join.sh: cannot use the Docker engine at unix://FOLDER/sock: Cannot connect to the Docker daemon
scripts/join.sh says plainly what is wrong no such Compose:
  - |
    scripts/join.sh: COMPOSE="no-such-compose" does not run
scripts/join.sh says plainly what is wrong docker-compose 1 beside Docker 26:
  - |
    scripts/join.sh: docker-compose 1 cannot replace containers of Docker 26. Install "docker compose": the package docker-compose-plugin of Docker's repository, or docker-compose-v2 on Ubuntu
scripts/join.sh says plainly what is wrong no route:
  - |
    scripts/join.sh: this host has no route to 10.99.0.1: RTNETLINK answers: Network is unreachable
scripts/join.sh says plainly what is wrong a name without an address:
  - |
    scripts/join.sh: expected the address of a host to join, or a name that has one, received "host2.invalid" in JOIN_IP of compose/.env
scripts/join.sh says plainly what is wrong a comment taken for a value:
  - |
    scripts/join.sh: expected the address of a host to join, or a name that has one, received "#" in JOIN_IP of compose/.env
scripts/join.sh says plainly what is wrong an address that was this host's:
  - |
    scripts/join.sh: this host's address has changed: compose/.env has PUBLIC_IP=10.0.77.9, and this host has 10.0.77.22 on lan0, 10.0.78.5 on lan1 now. Run scripts/join.sh --public-ip 10.0.77.22
scripts/join.sh says plainly what is wrong a number that is none:
  - |
    scripts/join.sh: SERVERS in compose/.env: expected a number from 1, received "three"
scripts/join.sh says plainly what is wrong a link-local address to join:
  - |
    scripts/join.sh: fe80::1%lan0 as the host to join is a link-local address, which means another host on each network; give one that "ip -6 address show scope global" lists there
scripts/join.sh says plainly what is wrong a link-local address of its own:
  - |
    scripts/join.sh: FE80::1 (--public-ip) is a link-local address, which means another host on each network; give one that "ip -6 address show scope global" lists there
scripts/join.sh says plainly what is wrong an IPv6 address to join from an IPv4 address:
  - |
    scripts/join.sh: fd77::16 cannot be reached from 10.0.78.5: one is an IPv6 address, the other is not. Give --public-ip an address of the same kind, or join that host by another address of it
scripts/join.sh says plainly what is wrong the private network in an open cluster:
  - |
    scripts/join.sh: --network: this cluster is open, so that every host can join it and reach all containers of the network. Protect it with --secure, or say --insecure
scripts/join.sh says plainly what is wrong a missing image of the private network:
  - |
    scripts/join.sh: this engine has no image rollcall/network, and this folder no sources. On a host with a clone of the repository run scripts/images.sh network && scripts/join.sh --hand-out, and give the new line here; or unpack a released archive again
