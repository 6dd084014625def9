# A site for the Traefik of compose.yml, on any host of the cluster: docker-compose -f web.yml up -d
services:
  web:
    image: nginx
    restart: unless-stopped
    # Traefik connects through the private network, so the site publishes no port.
    networks: [rollcall]
    labels:
      - traefik.enable=true
      - traefik.http.routers.web.rule=Host(`web.example.com`)
      - traefik.http.services.web.loadbalancer.server.port=80

networks:
  rollcall: { external: true }
