# Runs Caddy as a reverse proxy for one service. On the host that your DNS name points to, run: SITE=web.example.com docker compose up -d
services:
  caddy:
    image: caddy:2
    restart: unless-stopped
    ports: ["80:80", "443:443"]
    # With SELinux, lets the container read the mounted file.
    security_opt: ["label=disable"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    environment:
      SITE: "${SITE:?set SITE to the name of your site}"
      SERVICE_IGNORE: "1"

volumes:
  caddy: {}
