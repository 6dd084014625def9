# The project of the recipes, which add their own YAML as override files.
name: shop
services:
  web:
    image: python
    init: true
    user: "1000"
    restart: unless-stopped
    command: [python3, /app.py]
    expose: ["8000"]
    volumes: ["./app.py:/app.py:ro", "./exports:/app/exports"]
    depends_on: [db]
    labels:
      traefik.enable: "true"
      traefik.http.routers.shop.rule: Host(`blog.example.com`)
  db:
    image: postgres:15
    restart: unless-stopped
    volumes: ["data:/var/lib/postgresql/data"]
  worker:
    image: python
    init: true
    restart: unless-stopped
    command: [busybox, sleep, 1d]
    labels: { rollcall.failover: exclusive }
  report:
    image: python
    command: [busybox, wget, -qO-, "http://web:8000/orders"]
    labels: { rollcall.schedule: "@yearly" }
volumes:
  data:
