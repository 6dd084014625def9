# Runs HAProxy as a load balancer for one service. On any host, run: docker compose up -d
services:
  haproxy:
    image: haproxy:lts
    restart: unless-stopped
    ports: ["80:80"]
    # With SELinux, lets the container read the mounted file.
    security_opt: ["label=disable"]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    environment: { SERVICE_IGNORE: "1" }
