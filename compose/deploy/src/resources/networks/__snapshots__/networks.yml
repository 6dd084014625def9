networks in the plugin does not remove a stopped installation's network of the same name:
  - 'PluginError: host1, host2 and host3 have separate networks named blog, which still have stopped containers. Run "docker network rm blog" on the host that you mean'
networks in the plugin warns once of a Docker that may not forward the queries of a container's internal networks:
  - 'Warning: with Docker 20.10.24+dfsg1 on host1, containers that have only internal networks (back) may be unable to resolve replicas, and services on other hosts. Recreate these containers with "docker rollcall compose up -d --force-recreate SERVICE".'
networks in the plugin removes no part while a host has a container in the network, or without a quorum:
  - "PluginError: error while removing network: network blog has active endpoints on host3"
  - "PluginError: cannot record the network blog in the registry: No cluster leader"
networks in the plugin keeps the part that a host had during the removal out of the next network, and replaces it when it is unused:
  - 'Refusal: the network blog cannot extend to host1, which has a separate network blog. On host1, remove its containers and run "docker network rm blog"'
networks in the plugin copies an ordinary network to another host only while it is unused:
  - "Refusal: the network lan does not span hosts, and has containers on host2. Place the service there instead of on host3, or remove the network and create it again without its own ipam, driver or IPv6"
networks in the plugin leaves out a host that announces no networks:
  - 'Refusal: host3 cannot join the network blog. Run "scripts/join.sh --secure --network" on host3, or place the service on another host'
networks in the plugin with a Docker that may forward no queries from internal networks advises another Docker if a new container would have the same problem:
  - "Warning: with Docker 20.10.24+dfsg1 on host1, containers that have only internal networks (back) may be unable to resolve replicas, and services on other hosts. Install Docker 26.1.3 or newer, or add these containers to a network that is not internal."
