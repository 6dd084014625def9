settings of compose/.env a profile that no file has is named, and a key that differs from ours in letter case only:
  - - "http_bind has no effect: write HTTP_BIND"
    - 'COMPOSE_PROFILES has "ap", which no Compose file here has: expected app, client or socket-proxy'
