the label rollcall.publish is refused with the cause and the remedy:
  - notation:
      - services.server.labels.rollcall.publish has "222:22"; expected published ports of the host, such as "222/tcp, 53/udp".
    containerPort:
      - services.server.labels.rollcall.publish has 22/tcp, which the service does not publish. To name the published port of the host, write 222/tcp.
    protocol:
      - services.server.labels.rollcall.publish has 53/tcp, which the service does not publish. To name the published port of the host, write 53/udp.
    unpublished:
      - services.server.labels.rollcall.publish has 1883/tcp, which the service does not publish. Add "1883:1883/tcp" to ports, or remove the port from the label.
    oneAddress:
      - services.server.labels.rollcall.publish has 222/tcp, which is bound to the address 127.0.0.1, and so cannot answer on every host. Remove the address from ports, or the port from the label.
    cluster:
      - services.server.labels.rollcall.publish has 8500/tcp, which the cluster uses itself. Publish another port.
      - services.server.labels.rollcall.publish has 51820/udp, which the cluster uses itself. Publish another port.
    hostNetwork:
      - services.server.labels.rollcall.publish has 222/tcp, but a service in the host's network publishes no port. Remove network_mode, and list the port in ports.
    internal:
      - services.server.labels.rollcall.publish has no effect, because all networks of server are internal. Add a network that is not internal.
    many:
      - services.server.labels.rollcall.publish has 10001 ports; expected at most 100. List fewer ports.
    misplaced:
      - services.server.deploy.labels.rollcall.publish is not supported. Move the label to the labels of the service.
the label rollcall.publish in a cluster is advised for the ports that do not follow a takeover:
  - - 'Warning: git publishes port 1883 of its host, and no address follows a takeover. Serve a website through Traefik instead. For another protocol, give git the label rollcall.publish: "222/tcp, 1883/tcp", whose ports answer on every host.'
    - "Warning: clients that reach 222/tcp through another host or over IPv6 appear to git with a private address. Make sure that git neither trusts nor bans clients by their address: a mail server or a DNS resolver that serves private networks would then serve everybody."
the label rollcall.publish in a cluster reserves its ports on every host, also while the container is stopped:
  - |-
    Cannot place web: forge-git-1 publishes port 222/tcp on every host.
      - Publish another port.
  - "Cannot publish port 222/tcp of web on every host: forge-git-1 publishes that port on every host. Publish another port, or remove 222/tcp from rollcall.publish."
the label rollcall.publish in a cluster names the hosts without the private network:
  - - 'Warning: the ports in rollcall.publish of git are forwarded neither from nor to host3, where the private network is missing. Run "scripts/join.sh --secure --network" there.'
