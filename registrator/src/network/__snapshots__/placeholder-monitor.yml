the placeholder container that cannot start is tried twice a minute, and named once:
  - '"docker network prune" may remove the network: No such image'
