# One host of the cluster. Every host runs this same file; only .env beside it differs (see .env.example).
#
#   scripts/join.sh              writes .env and does the rest; or by hand, in this folder:
#   docker compose up -d         (or docker-compose 1.29, up to Docker 25)   add --profile app or --profile client for the demo programs
#
# Images that this host lacks are built from this checkout, by Docker alone. After `git pull`, scripts/join.sh builds them anew.
#
# Only what Compose 1.29 and 2 both understand is used here.

x-common: &common
  restart: unless-stopped
  # Images are built here or loaded. Never pull: the name may belong to another publisher there.
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  # Each service mounts Docker's socket or a folder of the host, which SELinux denies to containers with a label.
  security_opt: ["no-new-privileges:true", "label=disable"]
  logging:
    driver: json-file
    options: { max-size: "10m", max-file: "3" }

# Dockerfile explains the arguments.
x-build: &build
  context: ..
  dockerfile: compose/Dockerfile
  args:
    NODE_IMAGE: "${NODE_IMAGE:-node:26-bookworm-slim}"
    RUNTIME_IMAGE: "${RUNTIME_IMAGE:-}"
    NPM_REGISTRY: "${NPM_REGISTRY:-}"

x-registrator-image: &registrator-image
  image: rollcall/registrator
  build: { <<: *build, target: registrator }
  # With userns-remap, no remapped user may use Docker's socket.
  userns_mode: host

# This host's registry resolves names under .consul.
x-discovery: &discovery
  dns: ["${DNS_BIND:-172.17.0.1}"]
  dns_search: [service.consul]
  # Docker's default is 0, with which Alpine's C library never uses the search list.
  dns_opt: ["ndots:1"]

# How programs reach an agent that wants TLS, a token, or both. All are empty by default.
x-agent-access: &agent-access
  CONSUL_CACERT: "${AGENT_CA_FILE:-}"
  CONSUL_CLIENT_CERT: "${AGENT_CLIENT_CERT:-}"
  CONSUL_CLIENT_KEY: "${AGENT_CLIENT_KEY:-}"
  CONSUL_TLS_SERVER_NAME: "${AGENT_TLS_NAME:-}"
  CONSUL_HTTP_TOKEN: "${AGENT_TOKEN:-}"
  CONSUL_HTTP_TOKEN_FILE: "${AGENT_TOKEN_FILE:-}"

services:
  registry:
    <<: *common
    image: rollcall/registry
    build: { <<: *build, target: registry }
    hostname: "${NODE_NAME:?set NODE_NAME in compose/.env, for example host1}"
    environment:
      NODE_NAME: "${NODE_NAME}"
      PUBLIC_IP: "${PUBLIC_IP:?set PUBLIC_IP in compose/.env to the address at which other hosts reach this host}"
      JOIN_IP: "${JOIN_IP:-}"
      SERVERS: "${SERVERS:-1}"
      READ_REPLICA: "${READ_REPLICA:-}"
      WITNESS: "${WITNESS:-}"
      RECURSOR: "${RECURSOR:-}"
      UI_HOST_NAMES: "${UI_HOST_NAMES:-}"
      NOTIFY_FORMAT: "${NOTIFY_FORMAT:-}"
      BACKUP_INTERVAL: "${BACKUP_INTERVAL:-}"
      # The agent refuses other public addresses (docs/reference/ports.md). A flag would stop the previous image after a rollback.
      ROLLCALL_ALLOW_FROM: "private ${ALLOW_FROM:-}"
      # On an IPv6 address, Docker hides the sources from the agent.
      ROLLCALL_HTTP_BIND: "${HTTP_BIND:-0.0.0.0}"
    # The first host (JOIN_IP empty) waits for SERVERS servers and then bootstraps the cluster. The others join it, and retry
    # until they succeed.
    entrypoint: ["/bin/sh", "-c"]
    command:
      - |
        IFS=' ,'
        if [ -n "$$JOIN_IP" ]; then
          set --
          for address in $$JOIN_IP; do set -- "$$@" "-retry-join=$$address"; done
        else
          set -- "-bootstrap-expect=$$SERVERS"
        fi
        for name in $$UI_HOST_NAMES; do set -- "$$@" "-ui-host-name=$$name"; done
        set -- "$$@" -resolv-file=/host-dns/resolv.conf
        for address in $$RECURSOR; do set -- "$$@" "-recursor=$$address"; done
        if [ -n "$$NETWORK_DNS_PORT" ]; then set -- "$$@" "-dns-network-port=$$NETWORK_DNS_PORT"; fi
        if [ "$$READ_REPLICA" = yes ]; then set -- "$$@" -read-replica; fi
        if [ "$$WITNESS" = yes ]; then set -- "$$@" -witness; fi
        if [ -n "$$NOTIFY_FORMAT" ]; then set -- "$$@" -notify-url-file=/notify/url "-notify-format=$$NOTIFY_FORMAT"; fi
        if [ -n "$$BACKUP_INTERVAL" ]; then set -- "$$@" "-backup-interval=$$BACKUP_INTERVAL"; fi
        exec registry agent -config-dir=/etc/rollcall -server -node="$$NODE_NAME" -advertise="$$PUBLIC_IP" "$$@"
    volumes:
      - "registry-data:/data"
      - "host-dns:/host-dns:ro"
      - "${NOTIFY_FOLDER:-/dev/null}:/notify:ro"
    labels: { rollcall.starter: "yes" }
    ports:
      # Between the hosts.
      - "${PUBLIC_IP}:8300:8300"
      - "${PUBLIC_IP}:8301:8301"
      - "${PUBLIC_IP}:8301:8301/udp"
      - "${PUBLIC_IP}:8302:8302"
      - "${PUBLIC_IP}:8302:8302/udp"
      # HTTP API for programs on all hosts, as consul.service.consul:8500 or NODE_NAME.node.consul:8500.
      - "${HTTP_BIND:-0.0.0.0}:8500:8500"
      # The same over TLS, once the cluster is secured (docs/guides/security.md): for other hosts, and for new ones to join.
      - "${HTTP_BIND:-0.0.0.0}:${HTTPS_PORT:-8501}:8501"
      # For the command line on this host.
      - "127.0.0.1:8400:8400"
      # DNS for this host's containers, at docker0's address. 0.0.0.0 would collide with the host's own resolver.
      - "${DNS_BIND:-172.17.0.1}:53:53"
      - "${DNS_BIND:-172.17.0.1}:53:53/udp"

  registrator:
    <<: [*common, *registrator-image]
    hostname: "${NODE_NAME}"
    # Group of this host's Docker socket: stat -c %g /var/run/docker.sock
    group_add: ["${DOCKER_GID:-999}"]
    environment:
      <<: *agent-access
      DOCKER_HOST: "${REGISTRATOR_ENGINE:-}"
      REGISTRATOR_LABELS: "${REGISTRATOR_LABELS-prometheus}"
      # It reports a firewall that keeps containers from this address.
      REGISTRATOR_DNS: "${DNS_BIND:-172.17.0.1}"
    command: ["-ip=${PUBLIC_IP}", "${REGISTRATOR_AGENT:-consul://registry:8500}"]
    volumes:
      - "${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock"
      - "${AGENT_CREDENTIALS:-/dev/null}:/credentials:ro"

  # If a port cannot be bound when the host boots (the address comes later, or another program uses port 53), Docker does not start
  # the container again. This service then starts the registry. It also tells the registry which name servers the host has now, and
  # asks them for it, and reports when the host stops passing on the packets of containers. It samples the resource use
  # (docs/reference/resources.md). It has access to Docker's socket, and listens at no port.
  starter:
    <<: [*common, *registrator-image]
    network_mode: host
    environment:
      HOST_ROOT: /host
      DOCKER_GID: "${DOCKER_GID:-999}"
      MEASURE_SIZES: "${MEASURE_SIZES:-}"
      DNS_BIND: "${DNS_BIND:-172.17.0.1}"
      AGENT_URL: http://127.0.0.1:8400
      # The recovery process reads the address of the HTTP API from this container.
      HTTP_BIND: "${HTTP_BIND:-0.0.0.0}"
      # For the warnings about ports on a public address.
      NETWORK_ENDPOINT: "${NETWORK_ENDPOINT:-}"
      CONSUL_HTTP_TOKEN: "${AGENT_TOKEN:-}"
      CONSUL_HTTP_TOKEN_FILE: "${AGENT_TOKEN_FILE:-}"
    healthcheck: { disable: true }
    # Measuring volumes needs a capability. setpriv switches to the image's usual user and Docker's group, and keeps only that capability.
    user: "0:0"
    cap_add: [DAC_READ_SEARCH, SETGID, SETUID]
    entrypoint: ["/bin/sh", "-c"]
    command:
      - |
        exec setpriv --reuid=10001 --regid=10001 --groups="$$DOCKER_GID" \
          --inh-caps=-all,+dac_read_search --ambient-caps=-all,+dac_read_search /usr/local/bin/init 'INT TERM' \
          node --max-semi-space-size=1 --optimize-for-size --no-concurrent-sparkplug --no-concurrent-recompilation \
          /usr/local/lib/rollcall/starter.mjs /docker.sock /proxied.sock
    volumes:
      - "${DOCKER_SOCKET:-/var/run/docker.sock}:/docker.sock"
      - "${PROXIED_SOCKET:-/dev/null}:/proxied.sock"
      # For /etc/resolv.conf, cgroups, disks and volumes.
      - "/:/host:ro"
      - "host-dns:/host-dns"
      - "${AGENT_CREDENTIALS:-/dev/null}:/credentials:ro"

  # Access to Docker's socket equals root access to this host. With this profile the registrator has no access: it uses this
  # read-only proxy instead. See .env.example.
  socket-proxy:
    <<: [*common, *registrator-image]
    profiles: [socket-proxy]
    group_add: ["${DOCKER_GID:-999}"]
    command: ["socket-proxy"]
    volumes: ["${PROXIED_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock"]

  distributed_app:
    <<: [*common, *discovery]
    profiles: [app]
    image: rollcall/distributed_app
    build: { <<: *build, target: distributed_app }
    hostname: "${NODE_NAME}"
    environment:
      <<: *agent-access
      CONSUL_HTTP_ADDR: "${AGENT_ADDRESS:-}"
    volumes: ["${AGENT_CREDENTIALS:-/dev/null}:/credentials:ro"]

  distributed_client:
    <<: [*common, *discovery]
    profiles: [client]
    image: rollcall/distributed_client
    build: { <<: *build, target: distributed_client }
    hostname: "${NODE_NAME}"
    environment:
      <<: *agent-access
      CONSUL_HTTP_ADDR: "${AGENT_ADDRESS:-}"
    volumes: ["${AGENT_CREDENTIALS:-/dev/null}:/credentials:ro"]

volumes:
  registry-data: {}
  host-dns: {}
