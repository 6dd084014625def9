# Added to the other file on hosts of a protected cluster: each program finds a token with the least rights in a volume of its own.
# scripts/join.sh --secure fills them, and writes this line into .env:
#
#   COMPOSE_FILE=compose.yml:secure.yml

services:
  registrator:
    environment: { CONSUL_HTTP_TOKEN_FILE: /credentials/token }
    volumes: ["registrator-credentials:/credentials:ro"]

  # It tells the agent of faults of the host, as the registrator does.
  starter:
    environment: { CONSUL_HTTP_TOKEN_FILE: /credentials/token }
    volumes: ["registrator-credentials:/credentials:ro"]

  # Their tokens stay on this host: they ask its own agent.
  distributed_app:
    environment:
      CONSUL_HTTP_TOKEN_FILE: /credentials/token
      CONSUL_HTTP_ADDR: "http://${NODE_NAME}.node.consul:8500"
    volumes: ["app-credentials:/credentials:ro"]

  distributed_client:
    environment:
      CONSUL_HTTP_TOKEN_FILE: /credentials/token
      CONSUL_HTTP_ADDR: "http://${NODE_NAME}.node.consul:8500"
    volumes: ["client-credentials:/credentials:ro"]

volumes:
  registrator-credentials: {}
  app-credentials: {}
  client-credentials: {}
