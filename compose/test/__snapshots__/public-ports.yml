a port on a public address of a database is refused before any change, until the file names an address:
  - - |-
      db would publish the database port 5432 on a public address of host1. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. Change db in the Compose file or in an override file.
        For the project's services alone:
          ports: !reset []
        Also for the host itself, and for a tunnel with "ssh -L":
          ports: !override ["127.0.0.1:5432:5432"]
        For everybody:
          ports: !override ["0.0.0.0:5432:5432"]
a port on a public address of a database is refused if Docker chooses the port, and in the host's network until the label lists the port:
  - - |-
      db would publish the database port 5432 on a public address of host1. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. Change db in the Compose file or in an override file.
        For the project's services alone:
          ports: !reset []
        Also for the host itself, and for a tunnel with "ssh -L":
          ports: !override ["127.0.0.1::5432"]
        For everybody:
          ports: !override ["0.0.0.0::5432"]
    - |-
      cache would open the database port 6379 on a public address of host1. Unless a firewall blocks the port, anyone on the internet can connect. Change cache in the Compose file or in an override file.
        For the project's services alone, which then use the service's name:
          network_mode: !reset null
        To stay in the host's network:
          labels: { rollcall.public: "6379/tcp" }
a port on a public address of a database is refused for a private host only if the port can also answer on a public host:
  - - |-
      db would publish the database port 5432 on a public address of host1, because of the label rollcall.publish. Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. Change db in the Compose file or in an override file.
        For the project's services alone:
          ports: !reset []
          labels: { rollcall.publish: "" }
        Also for the host itself, and for a tunnel with "ssh -L":
          ports: !override ["127.0.0.1:5432:5432"]
          labels: { rollcall.publish: "" }
        For everybody:
          ports: !override ["0.0.0.0:5432:5432"]
a port on a public address of a site is refused only if Traefik reaches the container privately:
  - - |-
      web would publish the site's port 8080 on a public address of host1. Unless your provider's firewall blocks the port, anyone on the internet can bypass Traefik's HTTPS and passwords: Docker's published ports bypass ufw. Change web in the Compose file or in an override file.
        For Traefik and the project's services alone:
          ports: !override ["222:22"]
          expose: ["80"]
        Also for the host itself, and for a tunnel with "ssh -L":
          ports: !override ["127.0.0.1:8080:80", "222:22"]
        For everybody:
          ports: !override ["0.0.0.0:8080:80", "222:22"]
a port on a public address of a mail server follows its service only with the label, also between private hosts:
  - - |-
      mail would publish the mail port 25 on every host. Clients that connect through another host or over IPv6 appear with a private address, so a server that trusts private networks serves everybody. Change mail in the Compose file or in an override file.
        To answer only on the container's host, where clients keep their addresses:
          labels: { rollcall.publish: "993/tcp" }
        If the server trusts no private address:
          labels: { rollcall.public: "25/tcp" }
a port on a public address in an emergency is withheld by a rollback, and refused by the next up:
  - - 'Warning: db would newly publish the database port 5432 on a public address, so the port answers only at 127.0.0.1 of host1. "docker rollcall plan" prints the lines that allow the port.'
a port on a public address in status is a problem although the agent does not know the host's public address:
  - |-
    shop-db-1 on host1 publishes the database port 5432 on a public address

    PROJECT   HOSTS   STATE
    shop              running

    shop-db-1 on host1 publishes the database port 5432 on a public address
      Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's
      published ports bypass ufw. The project's services need no published port. To close the port,
      write "127.0.0.1:5432:5432" in "ports". To keep the port public, write "0.0.0.0:5432:5432". In an
      override file, list all of the service's ports after "ports: !override".
      > on host1: docker ps
