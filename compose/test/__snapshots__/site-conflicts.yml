the sites and names of two projects refuses a staging copy before any change, and accepts the pasted labels:
  - |
    web asks for the site shop.example.com, the Traefik router "web" and the Traefik service "web", which project shop has.
    If both are meant to answer the same requests, add the label rollcall.share-names: "true" to web and the service of project shop, and deploy the other project first.
    To keep them apart, replace the labels of web with these lines, and put your site's name into the rule. If several projects use this file, write the labels as a list, with ${COMPOSE_PROJECT_NAME} in the names:

    services:
      "web":
        labels: !override
          - "traefik.enable=true"
          - "traefik.http.routers.staging-web.rule=Host(`staging.shop.example.com`)"
          - "traefik.http.services.staging-web.loadbalancer.server.port=80"
the sites and names of two projects lets a rollback continue without the site and the names that another project has taken since:
  - 'Warning: web asks for the site old.example.com, the Traefik router "web" and the Traefik service "web", which project blog has. web starts with names of its own, and takes no visitors from others. Run "docker rollcall plan" to see how to resolve the conflict.'
