# The demo on one Docker engine of any system, with nothing but Docker and Compose 2.20. README.md beside this file says what to try.
#
#   docker compose -f compose/demo/compose.yml up          then open http://localhost:8500
#   docker compose -f compose/demo/compose.yml down -v
#
# A "host" is the container of an agent, and the programs of that host share its network. Project, network and images have names
# of their own, Docker chooses all addresses, and the images' SERVICE_IGNORE keeps the containers out of a real cluster on this engine.
name: rollcall-demo

x-common: &common
  # Never pull: the name may belong to another publisher there.
  pull_policy: never
  # `up` shows the client alone, and `logs` the others.
  attach: false
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# ../Dockerfile explains the arguments. One service builds each image: several builds of one name would collide.
x-build: &build
  context: ../..
  dockerfile: compose/Dockerfile
  args: [NODE_IMAGE, RUNTIME_IMAGE, NPM_REGISTRY]

# For services that others wait for. Within a start period, Docker checks only every five seconds.
x-often: &often { interval: 2s, retries: 150, start_period: 1ms }

x-agent: &agent
  <<: *common
  image: rollcall-demo/registry
  command: [-server, -bootstrap-expect=3, -retry-join=host1, -retry-join=host2, -retry-join=host3, -dns-port=8600]
  # The catalog answers once there is a leader.
  healthcheck: { <<: *often, test: [CMD, healthcheck, "http://127.0.0.1:8500/v1/catalog/nodes"] }

x-app: &app
  <<: *common
  image: rollcall-demo/distributed_app
  command: [--registry, "http://127.0.0.1:8500", --dns, "127.0.0.1:8600"]
  healthcheck: *often

services:
  # The agents start one after the other, so that Docker gives each the address that it had before.
  host1:
    <<: *agent
    build: { <<: *build, target: registry }
    hostname: host1
    depends_on: [host2]
    volumes: ["host1:/data"]

  host2:
    <<: *agent
    hostname: host2
    depends_on: [host3]
    volumes: ["host2:/data"]

  host3:
    <<: *agent
    hostname: host3
    volumes: ["host3:/data"]
    ports: ["127.0.0.1:${DEMO_PORT:-8500}:8500"]

  app1:
    <<: *app
    build: { <<: *build, target: distributed_app }
    network_mode: service:host1
    depends_on: { host1: { condition: service_healthy } }

  app2:
    <<: *app
    network_mode: service:host2
    depends_on: { host2: { condition: service_healthy } }

  client:
    <<: *common
    attach: true
    image: rollcall-demo/distributed_client
    build: { <<: *build, target: distributed_client }
    network_mode: service:host3
    depends_on:
      host3: { condition: service_healthy }
      app1: { condition: service_healthy }
      app2: { condition: service_healthy }
    entrypoint: [/bin/sh, -c]
    command:
      - |
        echo 'Three hosts are running. Open the web UI at http://localhost:${DEMO_PORT:-8500}, or press Ctrl-C to stop. The client reports each change:'
        exec init 'INT TERM' node /usr/local/lib/rollcall/distributed_client.mjs --registry http://127.0.0.1:8500 --dns 127.0.0.1:8600 --changes

  # Registers this engine's containers with host3, at the address at which the agent reaches their published ports.
  registrator:
    <<: *common
    image: rollcall-demo/registrator
    build: { <<: *build, target: registrator }
    depends_on: { host3: { condition: service_healthy } }
    extra_hosts: ["host.docker.internal:host-gateway"]
    entrypoint: [/bin/sh, -c]
    command:
      - |
        set -- $$(getent ahostsv4 host.docker.internal)
        exec registrator -hostname=host3 "-ip=$$1" consul://host3:8500
    # The group of Docker's socket differs between machines, and its owner does not. With userns-remap or SELinux, only such a container may use it.
    user: "0"
    userns_mode: host
    security_opt: ["no-new-privileges:true", "label=disable"]
    volumes: ["${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock"]

volumes: { host1: {}, host2: {}, host3: {} }
