the placeholder container that cannot start is tried twice a minute, and named once:
  - 'cannot start the placeholder container, so "docker network prune" could remove the network: No such image'
