a router that Traefik rejects is the cause of its site's outage, with Traefik's reason, in its project only:
  - - "wiki.example.com is down. Traefik cannot use the router wiki of wiki-app. Traefik reports: entryPoint \"https\" doesn't exist. Correct the labels, and deploy them. $ docker rollcall compose up -d"
a router that Traefik rejects is a problem of its own while another router serves the site:
  - - "Traefik cannot use the router wiki of wiki-app. Traefik reports: middleware \"login@consulcatalog\" does not exist. Start the service whose labels define login, or correct the name in the router's labels. $ docker rollcall compose up -d"
a router that Traefik rejects replaces the advice on DNS if its certificate resolver is unknown:
  - - Traefik cannot use the router wiki of wiki-app. The router uses the nonexistent certificate resolver le, so Traefik orders no certificate. Set the label traefik.http.routers.wiki.tls.certresolver=letsencrypt. $ docker rollcall compose up -d
a router that Traefik rejects has the correct form of a label that Traefik loads without serving the site:
  - - Traefik cannot use the router wiki of wiki-app. The rule has Host(`wiki.test:80`), which matches no request. Set the label traefik.http.routers.wiki.rule=Host(`wiki.test`). $ docker rollcall compose up -d
    - Traefik cannot use the router wiki of wiki-app. The router has only the entry point web, which redirects to HTTPS. Set the label traefik.http.routers.wiki.entrypoints=websecure. $ docker rollcall compose up -d
    - Traefik cannot use the router wiki of wiki-app. The router needs HTTPS, which Traefik does not serve. Remove the router's labels for TLS, or run docker rollcall init --https EMAIL USER@HOST... with your hosts. $ docker rollcall compose up -d
a router that Traefik rejects leads to Traefik's log if Traefik has dropped the router:
  - - Traefik cannot use the router wiki of wiki-app. Traefik drops all routers of a container that has an invalid label, and a router that two containers define differently. host2$ docker logs --tail 1000 rollcall-traefik 2>&1 | grep -i -e wiki -e wiki-app
a router with TLS but without a certificate resolver is named as the cause of a missing certificate:
  - - The router shop has labels for TLS but no certificate resolver, so Traefik orders no certificate. Add the label traefik.http.routers.shop.tls.certresolver=letsencrypt, and deploy it.
