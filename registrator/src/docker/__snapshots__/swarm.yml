services of a swarm an engine that may not know its swarm says so once, and registers the rest:
  - "warn: this Docker daemon is not a swarm manager, so the ports that the swarm publishes are unknown; also run a registrator on a manager"
