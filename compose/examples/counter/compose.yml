# A visit counter: three web servers and Redis. Nothing in this file is specific to Rollcall.
services:
  web:
    image: node:26-bookworm-slim
    command: [node, /app/server.mjs]
    init: true
    restart: unless-stopped
    # With SELinux, lets the container read the mounted file.
    security_opt: ["label=disable"]
    volumes:
      - ./server.mjs:/app/server.mjs:ro
    # Each replica publishes the port on its host.
    ports: ["8080:8080"]
    deploy:
      replicas: 3
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8080"]
      interval: 5s
    depends_on:
      redis: { condition: service_healthy }

  redis:
    image: redis
    command: [redis-server, --appendonly, "yes", --protected-mode, "no"]
    restart: unless-stopped
    volumes:
      - data:/data
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s

volumes:
  data:
