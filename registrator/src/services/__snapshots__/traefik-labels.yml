tags from labels for Traefik come with a warning where a label has no effect:
  - "traefik.http.services.web has no effect: other hosts reach no tcp port 3000 of this container; publish it"
  - "traefik.http.routers.r has no effect: other hosts reach no tcp port of this container; publish it"
  - 'its labels for Traefik have no effect: traefik.enable must be true or false, got "yes"'
  - "traefik.http.routers.r has no effect: it must name one of the 2 services"
