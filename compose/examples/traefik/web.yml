# A site for the Traefik of compose.yml, on any host of the cluster: docker-compose -f web.yml up -d
services:
  web:
    image: nginx
    restart: unless-stopped
    # Docker chooses a free host port.
    ports: ["80"]
    labels:
      - traefik.enable=true
      - traefik.http.routers.web.rule=Host(`web.example.com`)
      - traefik.http.services.web.loadbalancer.server.port=80
