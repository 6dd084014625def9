services of a swarm an engine that may not know its swarm says so once, and registers the rest:
  - "warn: this engine does not manage its swarm: ports that the swarm publishes are unknown; run one at a manager as well"
