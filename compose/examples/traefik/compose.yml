# One Traefik for the containers of all hosts: docs/guides/traefik.md.
#
#   ACME_EMAIL=you@example.com docker-compose up -d        on the host to which the names of your sites lead
#
# It asks the agent of its own host, at docker0's address.

services:
  traefik:
    image: traefik:v3
    restart: unless-stopped
    ports: ["80:80", "443:443"]
    command:
      - --providers.consulcatalog.endpoint.address=${AGENT:-172.17.0.1:8500}
      # In a protected cluster, a token that may read services and nodes.
      - --providers.consulcatalog.endpoint.token=${TRAEFIK_TOKEN:-}
      # Changes count at once, not at the next of Traefik's rounds.
      - --providers.consulcatalog.watch=true
      # Otherwise each service of the cluster gets a route, databases included.
      - --providers.consulcatalog.exposedbydefault=false
      - --entrypoints.web.address=:80
      - --entrypoints.web.http.redirections.entrypoint.to=websecure
      - --entrypoints.websecure.address=:443
      - --entrypoints.websecure.asdefault=true
      - --entrypoints.websecure.http.tls.certresolver=letsencrypt
      - --certificatesresolvers.letsencrypt.acme.email=${ACME_EMAIL:?set ACME_EMAIL to the address that gets mail about certificates}
      - --certificatesresolvers.letsencrypt.acme.storage=/acme/acme.json
      - --certificatesresolvers.letsencrypt.acme.httpchallenge.entrypoint=web
    volumes: ["acme:/acme"]
    # Traefik itself is no service of the cluster.
    environment: { SERVICE_IGNORE: "1" }

volumes:
  acme: {}
