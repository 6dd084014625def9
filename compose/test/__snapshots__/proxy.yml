the plugin's proxy warns when a replacement mounts another path:
  - "Warning: db now mounts /db at /data. Its former data stays in /srv/db."
the plugin's proxy refuses a record of a newer format:
  - "PluginError: proxy: the record of project web-shop_2 has format 5, and this plugin reads format 4. Upgrade docker-rollcall."
the plugin's proxy does not remove unrelated volumes of one name:
  - "PluginError: proxy: host1 and host2 have separate volumes named data. Run `docker volume rm` on the host that you mean."
the plugin's proxy hides Rollcall's own containers and volumes, and refuses to touch them or to prune:
  - "PluginError: proxy: Rollcall does not support POST /swarm/init across hosts. Run the command against one host: docker -H ssh://HOST COMMAND"
the plugin's proxy while a host is down changes the services of other hosts only if the command is known:
  - 'PluginError: proxy: cannot change service db on host2: host2 is unreachable: no route to host. To change only other services, use `docker rollcall compose` with their names. If host2 has failed permanently, run "docker rollcall abandon host2".'
the plugin's proxy adopting a project does not choose between two containers of one name, also after both are removed:
  - "PluginError: proxy: host1 and host2 each have a container web-shop_2-db-1, and Compose would keep only one. If these are separate installations, use plain Compose on each host. Otherwise, run `docker rm -f web-shop_2-db-1` on all of these hosts but one. To run db on several hosts, give it replicas."
the plugin's proxy adopting a project does not take an empty database that was started by hand for the recorded database:
  - "PluginError: proxy: db has its data on host2, but web-shop_2-db-1 was started directly on host1. Run `docker rm -f web-shop_2-db-1` on host1. If you have moved the data there, run `docker rollcall forget web-shop_2 db`."
