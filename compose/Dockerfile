# The images, one target each. Every image carries one bundled program (scripts/packages/parts.ts) and the Node that runs it.
#
#   docker compose up -d       in this folder: builds images that are missing. Docker alone is enough
#   scripts/images.sh          builds them anew; faster where npm is installed
#   docker build -f compose/Dockerfile --target registry -t rollcall/registry .        the same by hand, from the root
#
# Works with BuildKit and with the classic builder, which executes every stage before the requested one. Arguments:
#
#   NODE_IMAGE       a Debian with Node and npm, which the programs are made with
#   RUNTIME_IMAGE    the base of the images, by default the same one. Another Debian, such as debian:bookworm-slim, gets Node from
#                    NODE_IMAGE, without npm, yarn and headers: some 30 MB less
#   NPM_REGISTRY     where npm finds packages, if not at its usual place
#
# By default Node opens a debugger on SIGUSR1, which any process that may signal it can send; --disable-sigusr1 prevents that.
# The registry handles the signal itself: it writes its metrics.
ARG NODE_IMAGE=node:26-bookworm-slim
ARG RUNTIME_IMAGE

# Makes dist/. scripts/images.sh sends it along where it has made it already: nothing is installed then, and no network needed.
FROM ${NODE_IMAGE} AS programs
ARG NPM_REGISTRY
ARG RUNTIME_IMAGE
WORKDIR /rollcall
COPY . .
# One step, so that no layer keeps the packages. Files are readable for the images' user, whatever the umask of the checkout was, and
# scripts run even if it has lost their modes.
RUN set -e; \
    chmod a+x compose/image/init compose/image/healthcheck compose/image/registry compose/image/registrator; \
    if [ ! -e dist/sources ]; then \
      chmod a+x scripts/source-hash.sh; \
      npm_config_registry=$NPM_REGISTRY npm_config_cache=/tmp/npm npm ci --workspaces; \
      node scripts/bundle.ts; \
      scripts/source-hash.sh >dist/sources; \
      rm -rf node_modules /tmp/npm; \
    fi; \
    # Here and not in bundle.ts: a cache fits one version of Node. The registrator has none, since it would cost memory.
    node --max-semi-space-size=32 compose/image/code-cache.mjs dist/registry-parts; \
    node compose/image/code-cache.mjs dist/distributed_app-parts dist/distributed_client-parts; \
    node --test-udp-no-try-send --version >/dev/null 2>&1 || sed -i 's/ --test-udp-no-try-send//' compose/image/registry; \
    chmod -R a+rX,go-w dist compose/image; \
    mkdir -p base/usr/local/bin base/usr/local/lib/rollcall; \
    cp compose/image/init base/usr/local/bin; \
    cp dist/sources base/usr/local/lib/rollcall; \
    if [ -n "$RUNTIME_IMAGE" ]; then \
      cp "$(command -v node)" base/usr/local/bin; \
      # Node needs libatomic, which Debian's images lack.
      mkdir base/usr/lib; \
      for library in $(ldd "$(command -v node)" | grep -o '/[^ ]*/libatomic[^ ]*'); do cp -L "$library" base/usr/lib; done; \
    fi

FROM ${RUNTIME_IMAGE:-${NODE_IMAGE}} AS base
COPY --from=programs /rollcall/base /
# Mount point of the volume that starter and registry share. With userns-remap, they are different users.
RUN mkdir -m 777 /host-dns
ENV NODE_ENV=production SERVICE_IGNORE=1
# Watchtower would pull images of these names, which may belong to another publisher, and run them with Docker's socket.
LABEL com.centurylinklabs.watchtower.enable="false"

# rollcall/registry: an agent. Arguments after the image's name are flags of the agent:
#   docker run -p 8500:8500 -p 172.17.0.1:53:53/udp -h node1 rollcall/registry -server -bootstrap
FROM base AS registry
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/registry" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Service discovery agent: Consul's HTTP API and DNS" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=programs /rollcall/compose/image/registry /rollcall/compose/image/healthcheck /usr/local/bin/
# A named volume takes its owner from the folder it is first mounted over.
RUN ln -s registry /usr/local/bin/consul && mkdir /data && chown 10001:10001 /data
COPY --from=programs /rollcall/compose/image/registry.json /etc/rollcall/registry.json
COPY --from=programs /rollcall/compose/image/migrations/healthcheck.mjs /rollcall/compose/image/join-files.mjs /rollcall/dist/registry.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/registry-parts /usr/local/lib/rollcall/registry-parts
VOLUME ["/data"]
EXPOSE 53/tcp 53/udp 8300 8301 8301/udp 8302 8302/udp 8400 8500
USER 10001:10001
STOPSIGNAL SIGTERM
# Tests only that the process answers: a host that waits for its peers has no leader yet, and is healthy.
HEALTHCHECK --interval=10s --timeout=3s --start-period=15s --retries=3 \
  CMD ["/usr/local/bin/healthcheck", "http://127.0.0.1:8500/v1/status/leader"]
ENTRYPOINT ["/usr/local/bin/registry", "agent", "-config-dir=/etc/rollcall"]

# rollcall/registrator: registers the containers of one engine. Needs that engine's socket and its group:
#   docker run -v /var/run/docker.sock:/var/run/docker.sock --group-add "$(stat -c %g /var/run/docker.sock)" \
#     --security-opt label=disable rollcall/registrator consul://HOST:8500
FROM base AS registrator
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/registrator" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Registers a Docker host's containers as services" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=programs /rollcall/compose/image/registrator /usr/local/bin/registrator
COPY --from=programs /rollcall/dist/starter.mjs /rollcall/dist/entry.mjs /rollcall/dist/registrator.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/registrator-parts /usr/local/lib/rollcall/registrator-parts
# scripts/installer/host/docker-plugin.ts copies the Docker CLI plugin to the host.
# The scripts of 0.9.0 install the plugin only from an image with this label.
LABEL rollcall.plugin="yes"
COPY --from=programs /rollcall/dist/docker-rollcall.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/docker-rollcall-parts /usr/local/lib/rollcall/docker-rollcall-parts
USER 10001:10001
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=30s --timeout=25s --start-period=60s --retries=2 CMD ["/usr/local/bin/registrator", "healthcheck"]
ENTRYPOINT ["/usr/local/bin/registrator"]

# rollcall/distributed_app: the demo's application, one master and two workers on 2001 and 2002.
FROM base AS distributed_app
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/distributed_app" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="A web application that registers itself, twice per host" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=programs /rollcall/compose/image/healthcheck /usr/local/bin/healthcheck
COPY --from=programs /rollcall/compose/image/migrations/healthcheck.mjs /rollcall/dist/distributed_app.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/distributed_app-parts /usr/local/lib/rollcall/distributed_app-parts
EXPOSE 2001 2002
USER 10001:10001
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=3s --start-period=15s --retries=3 \
  CMD ["/usr/local/bin/healthcheck", "http://127.0.0.1:2001/health", "http://127.0.0.1:2002/health"]
ENTRYPOINT ["/usr/local/bin/init", "INT TERM", "node", "--disable-sigusr1", "/usr/local/lib/rollcall/distributed_app.mjs"]

# rollcall/distributed_client: the demo's client. It listens nowhere, so it has no health check.
FROM base AS distributed_client
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/distributed_client" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Demo client that discovers the application through the catalog and DNS" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=programs /rollcall/dist/distributed_client.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/distributed_client-parts /usr/local/lib/rollcall/distributed_client-parts
USER 10001:10001
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/init", "INT TERM", "node", "--disable-sigusr1", "/usr/local/lib/rollcall/distributed_client.mjs"]

FROM ${RUNTIME_IMAGE:-${NODE_IMAGE}} AS network-tools
# Before anything that changes with a release, so that an upgrade needs no Debian mirror. Nor does a base image that has them.
RUN set -e; \
    if ! command -v wg >/dev/null; then \
      apt-get update; \
      apt-get install -y --no-install-recommends conntrack iproute2 iptables nftables wireguard-go wireguard-tools; \
      rm -rf /var/lib/apt/lists/*; \
    fi; \
    # wireguard-go has its socket there.
    [ -L /var/run ] || { rmdir /var/run && ln -s /run /var/run; }; \
    # Mount point of its volume. With userns-remap, this container's root does not own the files of its image.
    mkdir -m 777 /data
COPY compose/image/install-nft compose/image/unpack-debian /usr/local/lib/rollcall/
RUN has_recent_nft() { printf '%s\n' 'nftables v1.1.3' "$(nft --version)" | sort --check=quiet --version-sort; }; \
    has_recent_nft || { sh /usr/local/lib/rollcall/install-nft /usr/local && has_recent_nft; }

# rollcall/network: connects the containers of all hosts (docs/guides/private-network.md). Changes the network of its host, so it runs as root there.
# The container rollcall-recovery, which makes backups, also runs this image (docs/reference/backups.md).
FROM network-tools AS network
COPY compose/image/install-backup-tools /usr/local/lib/rollcall/
RUN command -v restic-rest-server >/dev/null || sh /usr/local/lib/rollcall/install-backup-tools
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/network" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Connects the containers of all hosts in one private network" \
      org.opencontainers.image.licenses="Apache-2.0" com.centurylinklabs.watchtower.enable="false"
COPY --from=programs /rollcall/base /
COPY --from=programs /rollcall/compose/image/registrator /usr/local/bin/registrator
COPY --from=programs /rollcall/compose/image/thaw /rollcall/dist/recovery.mjs /rollcall/dist/registrator.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/registrator-parts /usr/local/lib/rollcall/registrator-parts
LABEL rollcall.recovery="5"
ENV NODE_ENV=production SERVICE_IGNORE=1
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/registrator", "network"]

# rollcall/entry: keepalived for a floating address, and the programs that an entry hook may use (docs/reference/entry-point.md).
# It is the last stage, so that only the hosts that need it install these packages.
FROM network-tools AS entry
RUN set -e; \
    if ! command -v keepalived >/dev/null; then \
      apt-get update; \
      apt-get install -y --no-install-recommends ca-certificates curl jq keepalived; \
      rm -rf /var/lib/apt/lists/*; \
    fi
ARG VERSION=0.10.0
LABEL org.opencontainers.image.title="rollcall/entry" org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Moves the address of the websites to a healthy proxy" \
      org.opencontainers.image.licenses="Apache-2.0" com.centurylinklabs.watchtower.enable="false"
COPY --from=programs /rollcall/base /
COPY --from=programs /rollcall/dist/entry.mjs /usr/local/lib/rollcall/
COPY --from=programs /rollcall/dist/registrator-parts /usr/local/lib/rollcall/registrator-parts
ENV NODE_ENV=production SERVICE_IGNORE=1
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/init", "INT TERM", "node", "--disable-sigusr1", "/usr/local/lib/rollcall/entry.mjs"]
