"an instance that cannot answer is critical: a guest in the network that its VPN container had before a restart":
  - "vpn started after it, and it is still in the former network: docker restart torrent"
settings as people type them cost no service where they cannot be read, and are named in a warning:
  - - 'container a-b-1: SERVICE_IP must be an address that others reach, got "0.0.0.0"; it is left out'
    - "container a-b-1: service_name is no setting: write SERVICE_NAME"
    - "container a-b-1: SERVICE_TAG is no setting: write SERVICE_TAGS"
    - 'container a-b-1: "a b" is one tag: separate those of SERVICE_TAGS by commas alone'
    - 'container a-b-1: SERVICE_CHECK_INTERVAL must be a duration such as 10s, 5m or 1h30m, got "soon"; it is left out'
sites behind a Traefik of their own host are one line of information and no warning, and `explain` says what another host needs:
  - 'info: 2 containers have labels for Traefik and no port that other hosts reach: only a Traefik on this host can serve such sites. "registrator explain" says more'
  - "  its labels for Traefik count for a Traefik on this host alone; for one elsewhere, publish its port or use the private network"
