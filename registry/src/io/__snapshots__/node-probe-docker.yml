a Docker check is critical, with the reason, for a missing or paused container and a silent or missing engine:
  - 'exec failed for container web: DOCKER_HOST: expected unix:///path or tcp://host:port, received "ssh://elsewhere"'
