"an instance that cannot answer is critical: a guest in the network that its VPN container had before a restart":
  - vpn was restarted, and this container still uses its old network; run docker restart torrent
settings as people type them cost no service where they cannot be read, and are named in a warning:
  - - 'container a-b-1: SERVICE_IP must be an address that other hosts can reach, got "0.0.0.0"; the setting is ignored'
    - "container a-b-1: service_name is not a known setting; did you mean SERVICE_NAME?"
    - "container a-b-1: SERVICE_TAG is not a known setting; did you mean SERVICE_TAGS?"
    - 'container a-b-1: "a b" is treated as one tag; use only commas to separate the tags in SERVICE_TAGS'
    - 'container a-b-1: SERVICE_CHECK_INTERVAL must be a duration such as 10s, 5m or 1h30m, got "soon"; the setting is ignored'
sites behind a Traefik of their own host are one line of information and no warning, and `explain` says what another host needs:
  - 'info: 2 containers have Traefik labels but no port that other hosts can reach, so only a Traefik on this host can serve these sites. Run "registrator explain CONTAINER" for details'
  - "  its Traefik labels work only with a Traefik on this host; for a Traefik on another host, publish the port or use the private network"
