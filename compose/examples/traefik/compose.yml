# One Traefik for the containers of all hosts: docs/guides/traefik.md.
#
#   ACME_EMAIL=EMAIL docker-compose up -d        on the host that your sites' DNS names point to
#
# Traefik queries the local agent at the docker0 address, and reaches the sites through the private network (scripts/join.sh --network).
# Without that network, remove `networks` from both files, and publish the port of each site.

services:
  traefik:
    image: traefik:v3
    restart: unless-stopped
    ports: ["80:80", "443:443"]
    networks: [rollcall]
    command:
      - --providers.consulcatalog.endpoint.address=${AGENT:-172.17.0.1:8500}
      # In a secured cluster, set this to a token that can read services and nodes.
      - --providers.consulcatalog.endpoint.token=${TRAEFIK_TOKEN:-}
      # Apply changes immediately, instead of at Traefik's next poll.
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
    # Do not register Traefik as a service.
    environment: { SERVICE_IGNORE: "1" }

networks:
  rollcall: { external: true }

volumes:
  acme: {}
