placeProject warns about Docker's socket and the host's network only in a split project:
  - - proxy mounts Docker's socket, which shows only the containers of its own host.
    - home runs on another host than its dependency db. home uses the host's network, so they cannot connect through localhost or the service name.
placeProject with a drained host places nothing new there:
  - a is drained
placeProject with a drained host leaves an existing container there, and creates a removed container elsewhere:
  - - web leaves a and runs on b, because a is drained.
placeProject with a drained host keeps a service with data there, also after down:
  - "web has data in the volume shop_rows (drained: a)"
placeProject with a drained host keeps a service with a fixed port there, also after down:
  - "clients reach web at port 80 of this host (drained: a)"
placeProject with a drained host keeps a service with the host's network there, also after down:
  - "web uses devices or the network of this host (drained: a)"
placeProject with a drained host keeps a service with Docker's socket there, also after down:
  - "web mounts /var/run/docker.sock of this host (drained: a)"
placeProject with a drained host keeps a service with a label there, also after down:
  - "web has the label rollcall.host=a (drained: a)"
placeProject with a drained host keeps a service with a constraint there, also after down:
  - 'the constraint "node.hostname==a" of web matches a (drained: a)'
placeProject with a drained host refuses a new service that only this host suits:
  - |-
    Cannot place web: a is drained; web has the label rollcall.host=a.
      - To use a again, run "docker rollcall undrain a".
      - Change the label rollcall.host.
placeProject without requirements keeps a new project on the connected host, spreads replicas, and gives the reasons:
  - - "a: you connected to that host"
    - "a: its replicas are spread over the hosts"
    - "b: db has the label rollcall.host=b, and db and backup share the volume shop_rows"
    - "b: db has the label rollcall.host=b, and db and backup share the volume shop_rows"
    - "a: you connected to that host"
placeProject without requirements moves a service without data away from a host that has left, with a warning:
  - services:
      web:
        replicas:
          "1": a
        host: a
        reason: you connected to that host
    conflicts: []
    warnings:
      - web leaves x and runs on a, because you connected to that host.
placeProject labels, constraints and architectures warns that an existing container follows its label only when it is recreated:
  - - When Compose recreates app, it leaves b and runs on a, because app has the label rollcall.host=a.
placeProject labels, constraints and architectures explains an unknown host, a contradiction and too many replicas:
  - |-
    Cannot place app: app has the label rollcall.host=x.
      - Use one of the hosts a, b and c.
  - |-
    Cannot place app: app has the label rollcall.host=a; the constraint "node.hostname == b" of app matches b.
      - Change the label rollcall.host.
      - Change deploy.placement.constraints.
  - |-
    Cannot place app: max_replicas_per_node of app is 1.
      - Use fewer replicas.
placeProject data refuses a label that contradicts the data, or that separates services with shared data:
  - |-
    Cannot place db: db has the label rollcall.host=a; the volume shop_rows is on b.
      - Change the label rollcall.host.
      - Data does not move with a service. To move db with its data, run "docker rollcall move shop db HOST".
  - |-
    Cannot place x and y: x has the label rollcall.host=a; y has the label rollcall.host=b; x and y share the path ./conf.
      - Change the label rollcall.host.
      - If no container writes to the path ./conf, mount it with :ro.
placeProject data lets the previous host or a label choose between copies of the data, and otherwise asks for a label:
  - |-
    Cannot place db: the volume shop_rows is on b and c.
      - Set the label rollcall.host to the host with the right data.
placeProject data refuses to replace data on a host that has left:
  - |-
    Cannot place db: the data is on x, which has left the cluster.
      - Join the host again. To start without the data, run "docker rollcall abandon x".
placeProject data keeps replicas with data together, and advises :ro:
  - - The replicas of app stay on one host, because the path ./app.conf is writable. If no container writes to the path ./app.conf, mount it with :ro.
placeProject data keeps each container with an anonymous volume on its host:
  - |-
    Cannot place cache: cache has the label rollcall.host=a,b; cache has an anonymous volume on c.
      - Change the label rollcall.host.
      - To discard the anonymous volume, run "docker rollcall compose rm --stop --volumes cache".
placeProject published ports gives each replica with a fixed port its own host:
  - |-
    Cannot place web: each replica of web needs port 80/tcp of another host; other-proxy-1 publishes port 80/tcp on b; c is unreachable.
      - Use fewer replicas, or publish a range of ports.
      - Publish another port, or choose another host with the label rollcall.host.
placeProject published ports does not move a service whose port another project has taken:
  - |-
    Cannot place web: other-proxy-1 publishes port 80/tcp on a.
      - Publish another port, or choose another host with the label rollcall.host.
placeProject networks keeps the services of a network that cannot span hosts together:
  - |-
    Cannot place app and db: app has the label rollcall.host=a; db has the label rollcall.host=b; the network shop_default has the key "enable_ipv6".
      - Change the label rollcall.host.
      - To let the network span hosts, remove "enable_ipv6".
placeProject networks uses the hosts that have an existing local network:
  - |-
    Cannot place db: db has the label rollcall.host=b; the network shop_default exists only on c and does not span hosts.
      - Change the label rollcall.host.
      - To recreate the network, run "docker rollcall compose down", which keeps volumes, and then "up" again.
