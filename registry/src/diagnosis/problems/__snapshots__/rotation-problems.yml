the cluster's secrets are a problem after the loss of a server, until a rotation has ended:
  - - One problem needs attention
    - 1 host. No services are registered yet.
    - "!"
    - host3 was removed with the cluster's secrets still on disk
    - Anyone who has such a disk can join the cluster and read all its data, until a rotation that began after the removal has replaced the secrets. Run docker rollcall access rotate, or without the Docker plugin, registry secure rotate on any host.
    - View cluster
