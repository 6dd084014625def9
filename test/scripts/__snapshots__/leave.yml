scripts/leave.sh says what it means for the cluster, takes the host out, and says what stays:
  - |
    leave: host1 leaves the cluster: its vote, its services and its tokens go, and then its containers
    leave: your own containers go on running, but are not found any more
    leave: without host1:
    leave:   1 service has no instance left: redis.
    leave:   1 service goes on elsewhere: web (host2).
    leave: 2 of 3 servers remain: none of them may fail, or nothing can be written until it is back
    leave: this is removed from this host:
    leave: host1 is no member any more, and its containers are removed
    leave: its data and credentials stay: docker volume rm rollcall_registry-data
    leave: images stay: docker image rm rollcall/registry:latest
    leave: its settings stay, in compose/.env
    leave: scripts and Compose files stay: rm -r /rollcall/scripts /rollcall/compose
    leave: scripts/leave.sh --purge removes data, images and settings
    leave: the other hosts find each other without host1. Where JOIN_IP in compose/.env has its address, they log that they cannot join it, and one
    leave: that loses its disk does not come in: "scripts/join.sh ADDRESS" there, with the address of a member, changes it
    leave: "scripts/join.sh 10.0.77.16" makes this host a member again
    TOLD: stop c2
    TOLD: update --restart=no c1
    TOLD: rm -fv c1 c2
  - |
    leave: this host has no containers of the project any more
    leave: its data and credentials stay: docker volume rm rollcall_registry-data
    leave: images stay: docker image rm rollcall/registry:latest
    leave: its settings stay, in compose/.env
    leave: scripts and Compose files stay: rm -r /rollcall/scripts /rollcall/compose
    leave: scripts/leave.sh --purge removes data, images and settings
scripts/leave.sh names the services of a host whose registry is too old to say what they lose:
  - - "leave: services with an instance here: redis, web"
scripts/leave.sh ends the private network of a host whose registry cannot be told, unless containers are in it:
  - - "scripts/leave.sh: the private network of this host stays: REASON"
  - - "leave: the registry could not be told that this host leaves the private network: REASON"
scripts/leave.sh takes out the last server only when told to:
  - - "scripts/leave.sh: host1 is the last server: with it the cluster ends, and its keys, services and tokens. Nothing was changed; with --yes it is done all the same"
scripts/leave.sh takes out a server without which no majority answers only when told to:
  - - "scripts/leave.sh: only 1 of the 2 other servers answer, and 2 have to: nothing could be written any more. Nothing was changed; with --yes it is done all the same"
scripts/leave.sh takes out a server of a cluster without a leader only when told to:
  - - "scripts/leave.sh: the cluster has no leader, which could take back the vote of host1: the others go on counting it. Nothing was changed; with --yes it is done all the same"
scripts/leave.sh lists what it will remove before it does, and removes its own commands alone:
  - |
    leave: host1 leaves the cluster: its vote, its services and its tokens go, and then its containers
    leave: your own containers go on running, but are not found any more
    leave: without host1:
    leave:   1 service has no instance left: redis.
    leave:   1 service goes on elsewhere: web (host2).
    leave: warning: host1 is the last server: with it the cluster ends, and its keys, services and tokens
    leave: this is removed from this host:
    leave:   containers: rollcall-registry-1 rollcall-registrator-1
    leave:   commands: /rollcall/bin/registrator
    leave:   volumes, with all data: rollcall_registry-data
    leave:   images: rollcall/registry:latest
    leave:   settings: compose/.env
    scripts/leave.sh: host1 is the last server: with it the cluster ends, and its keys, services and tokens. Nothing was changed; with --yes it is done all the same
scripts/leave.sh says beforehand that Traefik goes, and removes it where the other containers are gone:
  - - "leave:   Traefik, which serves the web sites of all hosts: rollcall-traefik"
scripts/leave.sh names the container that keeps an image from --purge, and does not advise --purge:
  - - "leave: images stay that other containers use (mine); without these: docker image rm rollcall/registry:latest"
scripts/leave.sh says beforehand that containers of the private network cannot start without it:
  - - "leave: the private network goes, and these containers are in it: cache.0. Stopped, they could not start again, and would have to be made anew"
scripts/leave.sh says of a host that never was a member that it is none:
  - |
    leave: this host is no member of a cluster: it has no container, no data and no settings of one
scripts/leave.sh refuses an option that it does not have:
  - 'scripts/leave.sh: unknown option "--force"; see scripts/leave.sh --help'
scripts/leave.sh refuses two hosts:
  - 'scripts/leave.sh: expected the name of one host, received "host2" and "host3"'
scripts/leave.sh refuses a name that is none:
  - 'scripts/leave.sh: expected the name of a host, received "host2;"; "registry members" lists them'
scripts/leave.sh refuses a host that is alive:
  - "scripts/leave.sh: host2 is alive: run scripts/leave.sh there"
scripts/leave.sh refuses a host that nobody knows:
  - 'scripts/leave.sh: the cluster has no host called "hots2". It has host1, host2'
scripts/leave.sh refuses another host without a leader:
  - "scripts/leave.sh: the cluster has no leader, who could remove a host; see docs/upgrade-and-recover.md"
scripts/leave.sh refuses another host without the token for it:
  - "scripts/leave.sh: this cluster is protected: it takes the management token. CONSUL_HTTP_TOKEN=… scripts/leave.sh host2"
scripts/leave.sh refuses a leave that its token does not allow:
  - "scripts/leave.sh: the token of this host may not have its registry leave, since that is of an older release; a token with agent:write may, such as the management token: CONSUL_HTTP_TOKEN=… scripts/leave.sh"
scripts/leave.sh with a dead host asks once to remove the vote, and shows the reason of a refusal:
  - - "scripts/leave.sh: the vote of host2 cannot be removed now: REASON"
scripts/leave.sh with a dead host says what the cluster still has of the host:
  - - "scripts/leave.sh: the cluster still has something of host2 (as a member: failed, as a server: id2, in the catalog: false). Run this again"
scripts/leave.sh with a dead host counts the tokens that an older registry keeps:
  - - "scripts/leave.sh: host2 is removed, but its 2 tokens stay: the registry here is of an older release. Run scripts/upgrade.sh, and then this again"
