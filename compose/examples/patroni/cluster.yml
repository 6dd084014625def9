# Runs three PostgreSQL servers with automatic failover, in the project's private network. Replace the host names, create the token
# as ../README.md describes, and run:
#
#   POSTGRES_PASSWORD=… PATRONI_TOKEN=… docker rollcall compose -f cluster.yml up -d
#
# The project's other services find the primary with this URL:
#
#   postgresql://postgres@pg1,pg2,pg3/postgres?target_session_attrs=read-write&connect_timeout=2
#
# `docker rollcall status` cannot see the replication, and lists each server as a single point of failure. Do not add failover labels.
x-server: &server
  build: .
  restart: unless-stopped
  init: true

x-environment: &environment
  PATRONI_SUPERUSER_PASSWORD: "${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD}"
  PATRONI_REPLICATION_PASSWORD: "${POSTGRES_PASSWORD}"
  PATRONI_RESTAPI_USERNAME: patroni
  PATRONI_RESTAPI_PASSWORD: "${POSTGRES_PASSWORD}"
  PATRONI_CONSUL_TOKEN: "${PATRONI_TOKEN:?set PATRONI_TOKEN to the token from ../README.md}"
  # The servers' names resolve only within the project.
  PATRONI_CONSUL_REGISTER_SERVICE: "false"

services:
  pg1:
    <<: *server
    labels: { rollcall.host: host1 }
    volumes: ["pg1:/data"]
    environment:
      <<: *environment
      PATRONI_NAME: pg1
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg1:5432
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg1:8008
  pg2:
    <<: *server
    labels: { rollcall.host: host2 }
    volumes: ["pg2:/data"]
    environment:
      <<: *environment
      PATRONI_NAME: pg2
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg2:5432
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg2:8008
  pg3:
    <<: *server
    labels: { rollcall.host: host3 }
    volumes: ["pg3:/data"]
    environment:
      <<: *environment
      PATRONI_NAME: pg3
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg3:5432
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg3:8008

volumes:
  pg1: {}
  pg2: {}
  pg3: {}
