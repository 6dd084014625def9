the override for a first site removes the only published port:
  - |-
    Project shop has no site, so Traefik does not serve the project. Its web service seems to be web, at port 8000.
    Save these lines as compose.override.yaml, replace www.example.com with your site's name, and run "up" again:

    services:
      web:
        ports: !reset []
        expose: ["8000"]
        labels:
          traefik.enable: "true"
          traefik.http.routers.shop.rule: Host(`www.example.com`)
          traefik.http.services.shop.loadbalancer.server.port: "8000"
the override for a first site keeps the other published ports:
  - |-
    Project shop has no site, so Traefik does not serve the project. Its web service seems to be web, at port 3000.
    The other published ports answer only on the host of web. For every host, add a label such as rollcall.publish: "222/tcp".
    Merge these lines into compose.override.yaml, replace www.example.com with your site's name, and run "up" again:

    services:
      web:
        ports: !override ["222:22"]  # needs Compose 2.24.4 or newer
        expose: ["3000"]
        labels:
          traefik.enable: "true"
          traefik.http.routers.shop.rule: Host(`www.example.com`)
          traefik.http.services.shop.loadbalancer.server.port: "3000"
the override for a first site warns of the redirects of the project's own proxy:
  - |-
    Project shop has no site, so Traefik does not serve the project. Its web service seems to be web, at port 80.
    Traefik provides HTTPS, so write each address in the Caddyfile of web with http://. Otherwise Caddy redirects in a loop.
    Save these lines as compose.override.yaml, replace www.example.com with your site's name, and run "up" again:

    services:
      web:
        ports: !reset []
        expose: ["80"]
        labels:
          traefik.enable: "true"
          traefik.http.routers.shop.rule: Host(`www.example.com`)
          traefik.http.services.shop.loadbalancer.server.port: "80"
the override for a first site publishes a port if the private network does not reach the service:
  - |-
    Project shop has no site, so Traefik does not serve the project. Its web service seems to be web, at port 8000.
    The private network does not reach web, so these lines publish port 8000 for Traefik. Visitors can reach that port without HTTPS.
    Save these lines as compose.override.yaml, replace www.example.com with your site's name, and run "up" again:

    services:
      web:
        ports: !override ["8000"]  # needs Compose 2.24.4 or newer
        expose: ["8000"]
        labels:
          traefik.enable: "true"
          traefik.http.routers.shop.rule: Host(`www.example.com`)
          traefik.http.services.shop.loadbalancer.server.port: "8000"
a service that publishes Traefik's ports is refused with the keys to write if every host runs Traefik:
  - site: |-
      Cannot place web: Traefik uses port 80/tcp on host1; Traefik uses port 80/tcp on host2.
        - To serve the site through Rollcall's Traefik, give web `ports: !reset []` and `expose: ["80"]` in an override file.
    withoutLabels: |-
      Cannot place web: Traefik uses port 80/tcp on host1; Traefik uses port 80/tcp on host2.
        - To serve the site through Rollcall's Traefik, give web `ports: !override ["222:22"]`, `expose: ["3000"]` and Traefik's labels in an override file.
    ownTraefik: |-
      Cannot place web: Traefik uses port 80/tcp on host1; Traefik uses port 80/tcp on host2.
        - To serve the site through Rollcall's Traefik, give web `ports: !reset []` in an override file. Rollcall's Traefik can also replace web, but has its own entry points and certificate resolver. Remove web, give each site the label traefik.enable=true, and run "docker rollcall plan", which names the labels to change.
a service that publishes Traefik's ports runs on another host, with a warning:
  - - "web runs on host2, because Traefik uses port 80 on host1. Names that point to host1 do not lead to that port of web. To serve the site through Rollcall's Traefik, give web `ports: !reset []`, `expose: [\"3000\"]` and Traefik's labels in an override file. To keep the port without this warning, add the label rollcall.host=host2."
the warning about a site's port names the label to add or to correct:
  - several:
      - "web exposes the ports 22 and 3000, and Traefik sends the requests to the lowest port, 22. Name the site's port in a label of web, such as traefik.http.services.blog.loadbalancer.server.port: \"3000\"."
    none:
      - Traefik cannot serve web, which exposes no port. Name the application's port in expose, or in the label traefik.http.services.blog.loadbalancer.server.port.
    notExposed:
      - Traefik cannot reach port 8000 of web, which exposes only 80. Correct the label traefik.http.services.blog.loadbalancer.server.port, or add the port to expose.
