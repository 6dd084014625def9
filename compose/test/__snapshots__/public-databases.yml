a published database is named by plan and by each up, until the user follows the advice:
  - - "Warning: db on host1 publishes the database port 5432 on a public address. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. The project's services reach the database without a published port, so remove the port from \"ports\", or write \"ports: !reset []\" in an override file. To connect from your machine, write \"ports: !override ['127.0.0.1:5432:5432']\" instead, and open a tunnel with \"ssh -L 5432:127.0.0.1:5432 USER@HOST\"."
a published database is harmless on a private host, unless the port follows the service to a public host:
  - - "Warning: db on host2 publishes the database port 5432 on a public address. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. The label \"rollcall.publish\" opens the port on every host; remove the port there. The project's services reach the database without a published port, so remove the port from \"ports\", or write \"ports: !reset []\" in an override file. To connect from your machine, write \"ports: !override ['127.0.0.1:5432:5432']\" instead, and open a tunnel with \"ssh -L 5432:127.0.0.1:5432 USER@HOST\"."
a published database is named with a port that Docker chooses, and in the host's network:
  - - "Warning: db on host1 publishes the database port 5432 on a public address. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. The project's services reach the database without a published port, so remove the port from \"ports\", or write \"ports: !reset []\" in an override file. To connect from your machine, write \"ports: !override ['127.0.0.1:5432:5432']\" instead, and open a tunnel with \"ssh -L 5432:127.0.0.1:5432 USER@HOST\"."
    - 'Warning: cache on host1 opens the database port 6379 on a public address. Unless a firewall blocks the port, anyone on the internet can connect. Remove "network_mode: host" from the service, or let the database listen only on 127.0.0.1.'
a published database in status appears once, beside the agent's other warnings:
  - |-
    All is well

    PROJECT   HOSTS   STATE
    shop              running

    Warning: The cluster is unsecured
      The advice of the agent.
      > docker ps

    Warning: cache on host2 is public
      The advice of the agent.
      > docker ps

    Warning: shop-db-1 on host1 publishes the database port 5432 on a public address
      Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's
      published ports bypass ufw. The project's services reach the database without a published port, so
      remove the port from "ports", or write "ports: !reset []" in an override file. To connect from
      your machine, write "ports: !override ['127.0.0.1:5432:5432']" instead, and open a tunnel with
      "ssh -L 5432:127.0.0.1:5432 USER@HOST".
      > on host1: docker ps
