images of a cluster are copied once for concurrent and later calls:
  - - Copying app to host2 (about 1 MB)
    - Copied app to host2
images of a cluster are not copied to another architecture:
  - 'Refusal: the image app is built for amd64, but host2 is arm64; set "platform: linux/arm64" for the service and build it again, or set the label rollcall.host to another host'
images of a cluster are pulled in the same version with the client's credentials, and copied if that fails:
  - - "host3 gets app from host1 (the pull failed: host3: no route to the registry)"
    - Copying app to host3 (about 1 MB)
    - Copied app to host3
images of a cluster are removed from each host, unless they are Rollcall's own:
  - "Refusal: rollcall/registry:latest is one of Rollcall's own images; to remove it, run docker rmi on the host itself"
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
