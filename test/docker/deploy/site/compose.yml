# A web site as it is written for one host. The test adds app.py and postgres.sh from ../../day-two, a certificate and a password.
x-app: &app
  init: true
  entrypoint: [busybox, sh, -c, 'POSTGRES_PASSWORD=$$(busybox cat /run/secrets/password) exec python3 /app.py "$$0"']
  secrets: [password]

x-check: &check { interval: 3s, timeout: 10s, retries: 3, start_period: 60s }

services:
  nginx:
    image: nginx
    restart: unless-stopped
    command: [nginx, -c, /nginx.conf]
    ports: ["443:443"]
    volumes: ["./nginx.conf:/nginx.conf:ro", "./tls:/tls:ro"]
    depends_on:
      web: { condition: service_healthy }

  web:
    <<: *app
    build: .
    restart: unless-stopped
    command: [serve]
    deploy: { replicas: 3 }
    healthcheck: { <<: *check, test: [CMD, busybox, nc, 127.0.0.1, "8000", -e, busybox, "true"] }
    depends_on:
      redis: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }

  migrate:
    <<: *app
    build: .
    command: [migrate]
    depends_on:
      db: { condition: service_healthy }

  db:
    image: postgres
    restart: unless-stopped
    user: nobody
    command: [sh, -c, "POSTGRES_PASSWORD=$$(cat /run/secrets/password) exec sh /postgres.sh"]
    stop_signal: SIGINT
    secrets: [password]
    volumes: ["data:/tmp", "./postgres.sh:/postgres.sh:ro"]
    healthcheck: { <<: *check, test: [CMD-SHELL, "/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1"] }

  redis:
    image: rollcall/redis
    restart: unless-stopped

secrets:
  password: { file: ./password.txt }

volumes:
  data: {}
