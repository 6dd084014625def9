# Replaces compose.yml on hosts where Docker before 29 runs with "userland-proxy": false. Enable it with this line in .env:
#
#   COMPOSE_FILE=host-network.yml        scripts/join.sh writes it on a new host
#
# Without the userland proxy, Docker drops packets from a container to a port that a container in another network has published,
# even at this host's address. An agent in a container network could neither check such containers nor answer their DNS queries.
# So the agent uses the host's network here. The host's firewall must allow the ports that docs/reference/ports.md lists: Docker opens only
# published ports by itself.
# The profile socket-proxy does not work with this file: the registrator uses the socket directly. Nor does userns-remap.

services:
  registry:
    image: rollcall/registry
    # As in compose.yml.
    build:
      context: ..
      dockerfile: compose/Dockerfile
      target: registry
      args:
        NODE_IMAGE: "${NODE_IMAGE:-node:26-bookworm-slim}"
        RUNTIME_IMAGE: "${RUNTIME_IMAGE:-}"
        NPM_REGISTRY: "${NPM_REGISTRY:-}"
    network_mode: host
    restart: unless-stopped
    pull_policy: never
    read_only: true
    tmpfs: [/tmp]
    # Binding port 53 of the host needs root or a capability. setpriv switches to the image's usual user, and keeps only that
    # capability.
    user: "0:0"
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE, SETGID, SETUID]
    security_opt: ["no-new-privileges:true", "label=disable"]
    logging:
      driver: json-file
      options: { max-size: "10m", max-file: "3" }
    environment:
      NODE_NAME: "${NODE_NAME:?set NODE_NAME in compose/.env, for example host1}"
      PUBLIC_IP: "${PUBLIC_IP:?set PUBLIC_IP in compose/.env to the address at which other hosts reach this host}"
      JOIN_IP: "${JOIN_IP:-}"
      SERVERS: "${SERVERS:-1}"
      READ_REPLICA: "${READ_REPLICA:-}"
      WITNESS: "${WITNESS:-}"
      RECURSOR: "${RECURSOR:-}"
      UI_HOST_NAMES: "${UI_HOST_NAMES:-}"
      NOTIFY_FORMAT: "${NOTIFY_FORMAT:-}"
      BACKUP_INTERVAL: "${BACKUP_INTERVAL:-}"
      ROLLCALL_ALLOW_FROM: "private ${ALLOW_FROM:-}"
      DNS_BIND: "${DNS_BIND:-172.17.0.1}"
      HTTP_BIND: "${HTTP_BIND:-0.0.0.0}"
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
        # By IPv6, too, where the other hosts use that.
        case "$$PUBLIC_IP $$HTTP_BIND" in *:*\ 0.0.0.0) HTTP_BIND=:: ;; esac
        # The registrator and the command line ask at loopback.
        [ "$$HTTP_BIND" = 0.0.0.0 ] || [ "$$HTTP_BIND" = :: ] || [ "$$HTTP_BIND" = 127.0.0.1 ] || HTTP_BIND="$$HTTP_BIND 127.0.0.1"
        exec setpriv --reuid=10001 --regid=10001 --clear-groups \
          --inh-caps=-all,+net_bind_service --ambient-caps=-all,+net_bind_service \
          registry agent -config-dir=/etc/rollcall -server -node="$$NODE_NAME" -bind="$$PUBLIC_IP" -client="$$HTTP_BIND" \
          -dns-bind="$$DNS_BIND" -dns-port=53 -rpc-port=-1 "$$@"
    volumes:
      - "registry-data:/data"
      - "host-dns:/host-dns:ro"
      - "${NOTIFY_FOLDER:-/dev/null}:/notify:ro"

  registrator:
    extends: { file: compose.yml, service: registrator }
    network_mode: host
    # From here it does not see what containers reach.
    environment: { REGISTRATOR_DNS: "" }
    command: ["-ip=${PUBLIC_IP}", "${REGISTRATOR_AGENT:-consul://127.0.0.1:8500}"]

  starter:
    extends: { file: compose.yml, service: starter }
    # This registry needs neither forwarding nor Docker's rules.
    environment: { AGENT_URL: "", HOST_AGENT_URL: "http://127.0.0.1:8500" }

  distributed_app:
    extends: { file: compose.yml, service: distributed_app }

  distributed_client:
    extends: { file: compose.yml, service: distributed_client }

volumes:
  registry-data: {}
  host-dns: {}
