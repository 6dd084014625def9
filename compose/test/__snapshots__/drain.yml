the plugin's commands for hosts drain moves a stateless container with its labels and files, and changes nothing the second time:
  - - host2 is drained, and gets no new containers.
    - Nothing is left on host2. To use the host again, run "docker rollcall undrain host2".
the plugin's commands for hosts drain lists what stays, with the command to run:
  - |-
    host2 is drained, and gets no new containers.
    Staying on host2:
      stray: it is not a service of a project that docker rollcall has deployed
        docker --context rollcall stop stray
      web-shop_2-db-1: db has data in the volume shop_data
        docker rollcall move web-shop_2 db HOST
      web-shop_2-proxy-1: clients reach proxy at port 8080 of this host
        docker rollcall move web-shop_2 proxy HOST
      web-shop_2-camera-1: camera uses devices or the network of this host
        docker rollcall move web-shop_2 camera HOST
      web-shop_2-pinned-1: no other host suits pinned: pinned has the label rollcall.host=host2
        Change the label rollcall.host. Then run: docker rollcall compose up -d --force-recreate pinned && docker rollcall drain host2
      web-shop_2-migrate-1: it is a job that is still running
        When it has finished, run: docker rollcall drain host2
      /srv/archive: it is the data of archive in project web-shop_2
        docker rollcall compose up --no-start archive && docker rollcall move web-shop_2 archive HOST
the plugin's commands for hosts drain lists a stopped container with data that is no service:
  - |-
    host2 is drained, and gets no new containers.
    Staying on host2:
      pg: it is stopped, but mounts data of this host
        Copy the data that you need, and then run: docker --context rollcall rm pg
      files: it is stopped, but mounts data of this host
        Copy the data that you need, and then run: docker --context rollcall rm files
the plugin's commands for hosts drain lists a recorded volume that no service mounts:
  - |-
    host2 is drained, and gets no new containers.
    Staying on host2:
      volume rows: no service mounts it
        Copy the data that you need, and then run: docker --context rollcall volume rm rows
the plugin's commands for hosts drain keeps new containers away until undrain:
  - |-
    HOST    STATUS        AVAILABILITY   CONTAINERS   SINCE
    host1   reachable     drained        0            TIME
    host2   reachable     active         1
    host3   unreachable   active         -
the plugin's commands for hosts abandon refuses a host whose engine or agent is reachable:
  - "Refusal: the other hosts still reach the agent of host1, so its containers may be running. Repair the access to its Docker, or shut host1 down and try again."
the plugin's commands for hosts abandon names the data, and changes nothing without confirmation:
  - |-
    Services on host2: web-shop_2/db
    This data is on host2, and will start empty on another host unless you restore it:
    PROJECT      SERVICE   DATA                                               BACKUP
    web-shop_2   db        volume shop_data                                   no backup
    web-shop_2   db        /srv/uploads                                       no backup
    web-shop_2   db        /var/lib/rollcall-projects/web-shop_2/files/logs   no backup
    The same applies to the anonymous volumes of these services.
the plugin's commands for hosts abandon lets the service start elsewhere before the host has left the cluster:
  - - host2 is abandoned. If it returns, its services stay out of DNS and the private network.
    - 'Run "docker rollcall compose up -d" for: web-shop_2'
    - To remove its vote from the cluster, run "docker rollcall host remove host2".
the plugin's commands for hosts abandon lets the service start elsewhere after the host has left the cluster:
  - - host2 is abandoned. If it returns, its services stay out of DNS and the private network.
    - 'Run "docker rollcall compose up -d" for: web-shop_2'
the plugin's commands for hosts abandon adopts nothing from the host when it returns, and keeps the new data after readmit:
  - - "These containers on host2 will be removed: web-shop_2-db-1"
    - "Their data stays on host2: volume shop_data, /srv/uploads, /var/lib/rollcall-projects/web-shop_2/files/logs"
    - A service that has new data on another host keeps the new data. For any other service, "up" finds the old data again.
