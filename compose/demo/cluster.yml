# The demo application on two hosts of a cluster, and its client on the host named host3. Run this in the root of the clone:
#
#   DEMO_TOKEN=SECRET docker rollcall compose -f compose/demo/cluster.yml up -d
#
# README.md in this directory lists the settings, and says how to create the token.
name: demo

x-common: &common
  restart: unless-stopped
  # Never pull: the name may belong to another publisher there.
  pull_policy: never
  # The programs find each other through the catalog, so they need no network that spans hosts.
  network_mode: bridge
  dns: ["${DEMO_AGENT:-172.17.0.1}"]
  dns_search: [service.consul]
  environment:
    # At the address of docker0, each container reaches the agent of its own host.
    CONSUL_HTTP_ADDR: "http://${DEMO_AGENT:-172.17.0.1}:8500"
    CONSUL_HTTP_TOKEN: "${DEMO_TOKEN:-}"
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: { max-size: "10m", max-file: "3" }

# ../Dockerfile explains the arguments.
x-build: &build
  context: ../..
  dockerfile: compose/Dockerfile
  args: [NODE_IMAGE, RUNTIME_IMAGE, NPM_REGISTRY]

services:
  distributed_app:
    <<: *common
    image: rollcall/distributed_app
    build: { <<: *build, target: distributed_app }
    ports: ["2001:2001", "2002:2002"]
    labels:
      # The application registers itself.
      SERVICE_IGNORE: "true"
    deploy:
      replicas: 2
      placement:
        constraints: ["node.hostname != ${DEMO_CLIENT_HOST:-host3}"]
        max_replicas_per_node: 1

  distributed_client:
    <<: *common
    image: rollcall/distributed_client
    build: { <<: *build, target: distributed_client }
    labels:
      rollcall.host: "${DEMO_CLIENT_HOST:-host3}"
