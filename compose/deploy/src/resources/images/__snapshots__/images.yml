images of a cluster keep their version on adoption, and after a pull on an unrelated host:
  - the hosts have different versions of app. Until the next pull, build or tag, the project uses v15 on host1 (created 2020-01-15), and not v17 on host3 (created 2020-01-17).
images of a cluster say that containers change their version after a build:
  - the hosts have different versions of app. A pull, build, load or tag has changed the project's version. From now on, the project uses v1 on host1 (created 2020-01-01), and not v2 on host2 (created 2020-01-02).
images of a cluster are missing if only a leftover remains after down and a prune:
  - "PluginError: No such image: app. The reachable hosts have only other versions than the version that ran last. Pull or build the image."
images of a cluster are not taken from another host for a project that went down without a record of its version:
  - no reachable host has the project's version of app, so Compose must pull or build the image. The project does not use v1 on host1 (created 2020-01-01).
images of a cluster refuse a damaged or newer record:
  - "Refusal: the key rollcall/deploy/images/app:latest is not a valid record of an image. Delete the key with `registry kv delete rollcall/deploy/images/app:latest`. Existing containers keep their version."
  - "Refusal: the key rollcall/deploy/images/app:latest has format 2, and this plugin reads format 1. Upgrade docker-rollcall."
images of a cluster are copied once for concurrent and later calls:
  - - Copying app to host2 (about 1 MB)
    - Copied app to host2
images of a cluster are not copied to another architecture:
  - 'Refusal: the image app is built for amd64, but host2 is arm64; set "platform: linux/arm64" for the service and build it again, or set the label rollcall.host to another host'
images of a cluster are pulled in the same version with the client's credentials, and copied if that fails:
  - - 'host3 gets app@sha256:d1 from host1 (the pull failed: no route to the registry; a private image needs "docker login docker.io")'
    - Copying app@sha256:d1 to host3 (about 1 MB)
    - Copied app@sha256:d1 to host3
    - 'host3 gets app from host1 (the pull failed: no route to the registry; a private image needs "docker login docker.io")'
    - Copying app to host3 (about 1 MB)
    - Copied app to host3
images of a cluster are removed from each host, unless they are Rollcall's own:
  - "Refusal: rollcall/registry:latest is one of Rollcall's own images; to remove it, run docker rmi on the host itself"
images of a cluster are removed nowhere while in use, and never in an unrelated version:
  - - "Warning: app stays on host3, where the image may have other users. To remove the image, run docker rmi there."
the progress of a copy is shown as a bar on a terminal:
  - - "\r[==>                 ] 10% 100 MB Copying app to host2\e[K\r"
    - "\r[============>       ] 60% 600 MB Copying app to host2\e[K\r"
    - "\r[===================>] 99% 1200 MB Copying app to host2\e[K\r"
    - "\r\e[K\r"
the progress of a copy is shown as lines elsewhere:
  - - Copying app to host2 (about 1000 MB)
    - "Copying app to host2: 50%"
    - "Copying app to host2: 75%"
    - Copied app to host2
