# A web site as it is written for one host. day-two.test.ts splits it over three hosts.
name: book_shop

x-app: &app
  image: python
  init: true
  environment: [POSTGRES_PASSWORD, SLOW_MIGRATION]
  volumes: ["./app.py:/app.py:ro"]

x-check: &check { interval: 3s, timeout: 10s, retries: 2, start_period: 60s }

services:
  nginx:
    image: nginx
    restart: unless-stopped
    command: [nginx, -c, /nginx.conf]
    ports: ["80:80"]
    volumes: ["./nginx.conf:/nginx.conf:ro"]
    healthcheck: { <<: *check, test: [CMD, busybox, wget, -qO-, "http://127.0.0.1/health"] }
    depends_on: [web]

  web:
    <<: *app
    restart: unless-stopped
    command: [python3, /app.py, serve]
    healthcheck: { <<: *check, test: [CMD, busybox, wget, -qO-, "http://127.0.0.1:8000/"] }
    depends_on:
      db: { condition: service_healthy }
      redis: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }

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
    environment: [POSTGRES_PASSWORD]
    volumes: ["data:/tmp", "./postgres.sh:/postgres.sh:ro"]
    healthcheck: { <<: *check, test: [CMD-SHELL, "/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1"] }

  redis:
    image: rollcall/redis
    restart: unless-stopped
    healthcheck: { <<: *check, test: [CMD, redis-cli, ping] }

  worker:
    image: nginx
    profiles: [workers]
    command: [busybox, sleep, 1d]

volumes:
  data: {}
