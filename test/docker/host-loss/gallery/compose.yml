# A web site as it is written for one host behind Traefik. The tests add `x-rollcall` in an override file.
x-app: &app
  image: python
  init: true
  environment: { PGHOST: db, PGUSER: shop, PGPASSWORD: secret, PGDATABASE: postgres }
  volumes: ["./app.py:/app.py:ro", "uploads:/uploads"]
  depends_on:
    db: { condition: service_healthy }
    redis: { condition: service_started }
    migrate: { condition: service_completed_successfully }

x-check: &check { interval: 5s, timeout: 5s, retries: 5, start_period: 60s }

services:
  nginx:
    image: nginx
    restart: unless-stopped
    command: [nginx, -c, /nginx.conf]
    stop_signal: SIGQUIT
    expose: ["80"]
    volumes: ["./nginx.conf:/nginx.conf:ro"]
    labels: [traefik.enable=true, "traefik.http.routers.gallery.rule=Host(`blog.example.com`)"]
    depends_on: [web]

  web:
    <<: *app
    restart: unless-stopped
    command: [python3, /app.py, serve, "${VERSION:-1}"]
    healthcheck: { <<: *check, test: [CMD, busybox, wget, -qO-, "http://127.0.0.1:8000/"] }
    deploy:
      update_config: { order: start-first }

  worker:
    <<: *app
    restart: unless-stopped
    command: [python3, /app.py, work]

  migrate:
    <<: *app
    command: [python3, /app.py, migrate]
    depends_on:
      db: { condition: service_healthy }

  db:
    image: postgres
    restart: unless-stopped
    user: nobody
    command: [sh, /postgres.sh]
    stop_signal: SIGINT
    environment: { POSTGRES_PASSWORD: secret }
    volumes: ["data:/tmp", "./postgres.sh:/postgres.sh:ro"]
    healthcheck: { <<: *check, test: [CMD-SHELL, "/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1"] }

  redis:
    image: rollcall/redis
    restart: unless-stopped
    command: [redis-server, --protected-mode, "no", --dir, /data, --appendonly, "yes"]
    volumes: ["queue:/data"]

volumes:
  data: {}
  queue: {}
  uploads: {}
