# A shop with PostgreSQL, uploads in a volume and exports in a directory. The test adds app.py from ../recipes, and the guide's override file.
name: shop
x-rollcall: { backup: 1d }
services:
  web:
    image: python
    init: true
    restart: unless-stopped
    command: [python3, /app.py]
    environment: { API_KEY: "${API_KEY}" }
    secrets: [db_password]
    expose: ["8000"]
    volumes: ["./app.py:/app.py:ro", "uploads:/app/uploads", "./exports:/app/exports"]
    depends_on: [db]
    labels:
      - traefik.enable=true
      - traefik.http.routers.${COMPOSE_PROJECT_NAME}.rule=Host(`${DOMAIN}`)
      - traefik.http.services.${COMPOSE_PROJECT_NAME}.loadbalancer.server.port=8000
  db:
    image: postgres:15
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/db_password }
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql/data"]
  worker:
    image: python
    init: true
    restart: unless-stopped
    command: [busybox, sleep, 1d]
    volumes: ["./probe.py:/probe.py:ro"]
secrets:
  db_password: { file: ./db_password }
volumes:
  data:
  uploads:
