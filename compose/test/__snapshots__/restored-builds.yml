a restore in a new cluster, whose hosts lack the built image, builds the image once, and starts the services only with their data:
  - - Building the image of web, because no reachable host has shop-web
    - "  - web gets the image shop-web:latest, which was just built from DIRECTORY, because no reachable host has the original. The new image may differ from the image that wrote the data."
    - "  - worker gets the image shop-web:latest, which was just built from DIRECTORY, because no reachable host has the original. The new image may differ from the image that wrote the data."
a restore in a new cluster, whose hosts lack the built image, names the same command outside the project's directory, and builds nothing for another project:
  - - |-
      cannot create web: no reachable host has its version of the image shop-web. The current directory has no valid Compose project: no configuration file provided: not found.
      To build the image, run "docker rollcall restore shop --host host2" in the project's directory.
    - |-
      cannot create web: no reachable host has its version of the image shop-web. DIRECTORY has project blog. If you deploy shop from there with -p, set COMPOSE_PROJECT_NAME=shop.
      To build the image, run "docker rollcall restore shop --host host2" in the project's directory.
