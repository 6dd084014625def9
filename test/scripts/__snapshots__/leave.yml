scripts/leave.sh says what it means for the cluster, takes the host out, and says what stays:
  - |
    leave: host1 will leave the cluster. Its vote, services and tokens will be removed, followed by Rollcall's containers
    leave: your own containers will keep running, but will no longer be registered as services
    leave: without host1:
    leave:   1 service has no instance left: redis.
    leave:   1 service goes on elsewhere: web (host2).
    leave: 2 of 3 servers will remain. The cluster will not tolerate a failure: writes will fail while a server is down
    leave: the following parts of Rollcall will be removed from this host:
    leave:   volumes, with the agent's data and the cluster's secrets: rollcall_registry-data
    leave: host1 has left the cluster. Rollcall's containers were removed; your own containers were not
    leave: kept the agent's data and the cluster's secrets, because no remaining member has confirmed that it has them. If the cluster works without this host, or you no longer need it, run scripts/leave.sh --purge to delete the volumes rollcall_registry-data
    leave: kept Rollcall's images. To delete them: docker image rm rollcall/registry:latest
    leave: kept the settings in compose/.env
    leave: kept the scripts and Compose files. To delete them: rm -r /rollcall/scripts /rollcall/compose
    leave: to delete the images and settings in one step, run scripts/leave.sh --purge
    leave: the other hosts do not need host1 to find each other. However, a host whose JOIN_IP in compose/.env is the address of host1 will log join
    leave: errors, and cannot rejoin if it loses its data. On such a host, run "scripts/join.sh ADDRESS" with the address of a current member
    leave: to add this host to the cluster again, run "scripts/join.sh 10.0.77.16"
    TOLD: stop c2
    TOLD: update --restart=no c1
    TOLD: rm -fv c1 c2
  - |
    leave: Rollcall's containers have already been removed from this host
    leave: kept the agent's data and the cluster's secrets, because no remaining member has confirmed that it has them. If the cluster works without this host, or you no longer need it, run scripts/leave.sh --purge to delete the volumes rollcall_registry-data
    leave: kept Rollcall's images. To delete them: docker image rm rollcall/registry:latest
    leave: kept the settings in compose/.env
    leave: kept the scripts and Compose files. To delete them: rm -r /rollcall/scripts /rollcall/compose
    leave: to delete the images and settings in one step, run scripts/leave.sh --purge
scripts/leave.sh names the services of a host whose agent cannot say what they lose:
  - - "leave: services that have an instance on this host: redis, web"
scripts/leave.sh ends the private network of a host whose registry cannot be told, unless containers are in it:
  - - "scripts/leave.sh: could not remove the private network from this host: REASON"
  - - "leave: could not tell the agent that this host has left the private network: REASON"
scripts/leave.sh takes out the last server only when told to:
  - - "scripts/leave.sh: host1 is the last server, so removing it would end the cluster, with all keys, services and tokens. Nothing was changed; add --yes to continue anyway"
scripts/leave.sh takes out a server without which no majority answers only when told to:
  - - "scripts/leave.sh: the remaining servers would have no quorum (1 of 2 would be healthy, and 2 must be), so all writes would fail. Nothing was changed; add --yes to continue anyway"
scripts/leave.sh takes out a server of a cluster without a leader only when told to:
  - - "scripts/leave.sh: the cluster has no leader, so the vote of host1 cannot be removed, and the other servers would still count it towards the quorum. Nothing was changed; add --yes to continue anyway"
scripts/leave.sh says that the files of deployed projects stay, if the host has any:
  - - "leave: kept the files, secrets and data of deployed projects. To delete them after you have removed their containers and saved their data, run this as root: rm -r /var/lib/rollcall-projects"
scripts/leave.sh lists what it will remove before it does, and removes its own commands alone:
  - |
    leave: host1 will leave the cluster. Its vote, services and tokens will be removed, followed by Rollcall's containers
    leave: your own containers will keep running, but will no longer be registered as services
    leave: without host1:
    leave:   1 service has no instance left: redis.
    leave:   1 service goes on elsewhere: web (host2).
    leave: warning: host1 is the last server, so removing it would end the cluster, with all keys, services and tokens
    leave: the following parts of Rollcall will be removed from this host:
    leave:   containers: rollcall-registry-1 rollcall-registrator-1
    leave:   commands: /rollcall/bin/registrator
    leave:   volumes, including all their data: rollcall_registry-data
    leave:   images: rollcall/registry:latest
    leave:   settings: compose/.env
    scripts/leave.sh: host1 is the last server, so removing it would end the cluster, with all keys, services and tokens. Nothing was changed; add --yes to continue anyway
scripts/leave.sh says beforehand that Traefik goes, and removes it where the other containers are gone:
  - - "leave:   Traefik, which serves the websites of all hosts: rollcall-traefik"
scripts/leave.sh names the container that keeps an image from --purge, and does not advise --purge:
  - - "leave: kept the images that other containers still use (mine). To delete the images after you remove those containers: docker image rm rollcall/registry:latest"
scripts/leave.sh says beforehand that containers of the private network cannot start without it:
  - - "leave: the private network will be removed, but these containers are attached to it: cache.0. They would not be able to start again, and you would have to recreate them"
scripts/leave.sh says of a host that never was a member that it is none:
  - |
    leave: this host is not a member of a cluster: it has no Rollcall containers, data or settings
scripts/leave.sh refuses an option that it does not have:
  - 'scripts/leave.sh: unknown option "--force"; see scripts/leave.sh --help'
scripts/leave.sh refuses two hosts:
  - 'scripts/leave.sh: expected one host name, received "host2" and "host3"'
scripts/leave.sh refuses a name that is none:
  - 'scripts/leave.sh: expected a host name, received "host2;"; run "registry members" to list the hosts'
scripts/leave.sh refuses a host that is alive:
  - 'scripts/leave.sh: host2 is still running; run scripts/leave.sh on that host, or "scripts/leave.sh ssh://host2" here'
scripts/leave.sh refuses a host that nobody knows:
  - 'scripts/leave.sh: the cluster has no host named "hots2". Its hosts are: host1, host2'
scripts/leave.sh refuses another host without a leader:
  - "scripts/leave.sh: cannot remove a host while the cluster has no leader; see docs/guides/backup-and-recovery.md"
scripts/leave.sh refuses another host without the token for it:
  - "scripts/leave.sh: removing a host from a secured cluster requires the management token. Run: CONSUL_HTTP_TOKEN=… scripts/leave.sh host2"
scripts/leave.sh refuses a leave that its token does not allow:
  - "scripts/leave.sh: the token of the agent on this host does not have permission to leave the cluster; use a token with agent:write, such as the management token: CONSUL_HTTP_TOKEN=… scripts/leave.sh"
scripts/leave.sh with the cluster's secrets deletes them after both confirmations, and keeps the user's data:
  - - "leave: deleted the backup password and the targets' credentials, which a remaining host has too"
    - "leave: deleted the value of AGENT_TOKEN from compose/.env"
    - "leave: deleted the cluster's tokens and keys, the agent's data and Traefik's certificates from this host"
scripts/leave.sh with the cluster's secrets keeps them all on the last host, and says how to delete them:
  - - "leave: kept the backup password and the targets' credentials, because no remaining host has confirmed that it has them. No backup can be read without the password. After you have saved it, run this as root: rm /var/lib/rollcall-projects/.recovery/settings.json"
    - "leave: kept the agent's data and the cluster's secrets, because no remaining member has confirmed that it has them. If the cluster works without this host, or you no longer need it, run scripts/leave.sh --purge to delete the volumes rollcall_client-credentials rollcall_registrator-credentials rollcall_registry-data rollcall_traefik-acme"
scripts/leave.sh with the secrets of an entry host deletes the copies that join.sh has made, and the settings that need the copies:
  - - "leave:   volumes, with the agent's data and the cluster's secrets: rollcall_registry-data"
    - "leave:   copies of secrets: compose/entry-hook.env compose/dns-challenge.env"
    - "leave: deleted compose/entry-hook.env, the copy of a secret. If this host becomes an entry host again, pass --entry-hook and --hook-settings to scripts/join.sh"
    - "leave: deleted compose/dns-challenge.env, the copy of a secret. If this host becomes an entry host again, pass --dns-challenge and --dns-credentials to scripts/join.sh"
    - "leave: kept the unused entry hook, which may contain a secret. To delete it: rm /rollcall/compose/entry-hook"
scripts/leave.sh in the tunnel needs --yes for the last relay:
  - - "leave: warning: host1 is the last host in the tunnel with a public endpoint. The hosts behind NAT (host2) would lose their relay, and no host could join the tunnel"
    - "scripts/leave.sh: host1 is the last host in the tunnel with a public endpoint. The hosts behind NAT (host2) would lose their relay, and no host could join the tunnel. Nothing was changed; add --yes to continue anyway"
scripts/leave.sh in the tunnel changes nothing while containers run in the private network:
  - |
    scripts/leave.sh: these containers are running in the private network: shop. Stop them, or detach them with "docker network disconnect rollcall NAME", then run this script again. Nothing was changed
scripts/leave.sh after the containers of the private network were removed names what is left if the image is gone, with the commands that remove it:
  - |
    leave: cannot remove the private network, because the image rollcall/network is missing. To remove it, run this as root:
      docker network rm rollcall
      ip link delete dev rollcall
      iptables-save | grep -v ROLLCALL | iptables-restore
      nft delete table netdev rollcall
      nft delete table bridge rollcall
scripts/leave.sh after the containers of the private network were removed says that the unreachable routes are kept, and how to delete them:
  - - "leave: kept the routes that block 10.210.0.0/15 until the next reboot, because running containers might still send data to these addresses, which would leave this host unencrypted"
scripts/leave.sh with a dead host asks once to remove the vote, and shows the reason of a refusal:
  - - "scripts/leave.sh: cannot remove the vote of host2 at the moment: REASON"
scripts/leave.sh with a dead host says what the cluster still has of the host:
  - - "scripts/leave.sh: host2 has not been removed completely (member status: failed, server ID: id2, in the catalog: false, tokens: 0). Run this script again"
scripts/leave.sh with a dead host replaces the host's address in this host's JOIN_IP:
  - - "leave: wrote compose/.env: JOIN_IP=10.0.77.17, because the previous value (10.0.77.16) had an address of no current member"
scripts/leave.sh with a dead host counts the tokens that remain:
  - - "scripts/leave.sh: host2 has not been removed completely (member status: none, server ID: -, in the catalog: false, tokens: 2). Run this script again"
