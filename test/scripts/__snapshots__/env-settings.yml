settings of compose/.env a profile that no file has is named, and a key that differs from ours in letter case only:
  - - http_bind has no effect; did you mean HTTP_BIND?
    - COMPOSE_PROFILES contains "ap", which no Compose file defines; expected app, client or socket-proxy
