# Runs PostgreSQL with automatic failover. Run this on three hosts. It reads the host's name and address from compose/.env:
#
#   POSTGRES_PASSWORD=… PATRONI_API_PASSWORD=… docker-compose --env-file ../../.env up -d
services:
  postgres:
    build: .
    restart: unless-stopped
    ports: ["5432:5432", "8008:8008"]
    volumes: ["data:/data"]
    environment:
      PATRONI_NAME: "${NODE_NAME:?set NODE_NAME, for example host1}"
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: "${PUBLIC_IP:?set PUBLIC_IP to the address of this host}:5432"
      PATRONI_RESTAPI_CONNECT_ADDRESS: "${PUBLIC_IP}:8008"
      PATRONI_SUPERUSER_PASSWORD: "${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD, the same on all hosts}"
      PATRONI_REPLICATION_PASSWORD: "${POSTGRES_PASSWORD}"
      # The control API can restart and reconfigure PostgreSQL. Its password travels unencrypted, so do not reuse the database's password.
      PATRONI_RESTAPI_USERNAME: patroni
      PATRONI_RESTAPI_PASSWORD: "${PATRONI_API_PASSWORD:?set PATRONI_API_PASSWORD, the same on all hosts}"
      # Required in a secured cluster.
      PATRONI_CONSUL_TOKEN: "${PATRONI_TOKEN:-}"
      # Patroni registers the server itself.
      SERVICE_IGNORE: "1"

volumes:
  data: {}
