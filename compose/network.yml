# Added to the other files on hosts whose containers are in the private network (docs/guides/private-network.md). scripts/join.sh --network writes this
# line into .env:
#
#   COMPOSE_FILE=compose.yml:secure.yml:network.yml

services:
  registry:
    environment: { NETWORK_DNS_PORT: "${NETWORK_DNS_PORT:-8654}" }
    # It may reach the containers of the network, to check them.
    labels: { rollcall.network: guest }
    ports:
      - "${DNS_BIND:-172.17.0.1}:${NETWORK_DNS_PORT:-8654}:${NETWORK_DNS_PORT:-8654}"
      - "${DNS_BIND:-172.17.0.1}:${NETWORK_DNS_PORT:-8654}:${NETWORK_DNS_PORT:-8654}/udp"

  network:
    image: rollcall/network
    build: { context: .., dockerfile: compose/Dockerfile, target: network }
    restart: unless-stopped
    pull_policy: never
    # The network of the host is what it is for: interfaces, routes and rules.
    network_mode: host
    userns_mode: host
    read_only: true
    tmpfs: [/tmp, /run]
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    security_opt: ["no-new-privileges:true", "label=disable"]
    # Where the kernel has no WireGuard: /dev/net/tun.
    device_cgroup_rules: ["c 10:200 rwm"]
    logging:
      driver: json-file
      options: { max-size: "10m", max-file: "3" }
    environment:
      NETWORK_PROJECTS: "${NETWORK_PROJECTS:-}"
      NETWORK_LISTENER_PORT: "${NETWORK_LISTENER_PORT:-}"
      NETWORK_TUNNEL: "${NETWORK_TUNNEL:-}"
      NETWORK_ENDPOINT: "${NETWORK_ENDPOINT:-}"
      WITNESS: "${WITNESS:-}"
      # iptables-legacy must take the same lock as Docker's.
      XTABLES_LOCKFILE: /host/run/xtables.lock
    # The token is there in a protected cluster.
    command:
      - "-port=${NETWORK_PORT:-51820}"
      - "-dns=${DNS_BIND:-172.17.0.1}:${NETWORK_DNS_PORT:-8654}"
      - "-mtu=${NETWORK_MTU:-1420}"
      - "-token-file=/credentials/token"
      - "consul://127.0.0.1:8400"
    volumes:
      - "${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock"
      - "/dev/net:/dev/net"
      # Not the lock file alone: if that is missing, Docker creates a directory in its place, which breaks the host's iptables.
      - "/run:/host/run"
      - "network-data:/data"
      - "network-credentials:/credentials:ro"

volumes:
  network-data: {}
  network-credentials: {}
