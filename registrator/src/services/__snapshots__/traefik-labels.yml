tags from labels for Traefik come with a warning where a label has no effect:
  - traefik.http.services.web has no effect, because other hosts cannot reach tcp port 3000 of this container; publish the port
  - traefik.http.routers.r has no effect, because other hosts cannot reach any tcp port of this container; publish the port
  - 'its Traefik labels have no effect: traefik.enable must be true or false, got "yes"'
  - "traefik.http.routers.r has no effect: the router must specify one of the 2 services"
