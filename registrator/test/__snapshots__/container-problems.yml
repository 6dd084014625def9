a service whose last container crashed is a problem with its cause until `docker start`:
  - - c1 has no instances left
    - Its container on golden exited with status 1 (0 seconds ago). Run docker start c1 there to restart the container. If you no longer need it, run docker rm c1 there to clear this problem.
a service whose last container crashed is one after `docker kill` and without memory, until `docker rm`:
  - Its container on golden was killed (0 seconds ago). Run docker start c1 there to restart the container. If you no longer need it, run docker rm c1 there to clear this problem.
  - Its container on golden ran out of memory (0 seconds ago). Run docker start c1 there to restart the container. If you no longer need it, run docker rm c1 there to clear this problem.
a container that its restart policy starts again is one problem for as long as it keeps crashing, until it has run for a minute or is stopped:
  - c1 on golden keeps crashing
  - c1 on golden keeps crashing
a registration that the agent refuses is a problem with the reason until the container is mended or gone:
  - - c1 on golden is not registered
    - "The agent refused to register the container c1: Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true. The registrator keeps retrying."
  - - c1 on golden is not registered
    - "The agent refused to register the container c1: Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true. The registrator keeps retrying."
a registration that the agent refuses is a problem of the token until the registrator has the right one, and none in the first seconds:
  - - The agent on golden rejects a registrator's ACL token
    - "Reason: the cluster does not recognize the token. New containers are not registered. Run scripts/join.sh in Rollcall's directory on that host to give its registrator a token. If you started the registrator yourself, set CONSUL_HTTP_TOKEN to a token with write access to all services."
  - - The agent on golden rejects a registrator's ACL token
    - "Reason: the token does not have permission to register services. New containers are not registered. Run scripts/join.sh in Rollcall's directory on that host to give its registrator a token. If you started the registrator yourself, set CONSUL_HTTP_TOKEN to a token with write access to all services."
the default check follows the cluster's setting, leaves maintenance alone, and is shown by `explain`:
  - "info: add the default check of host1:c1:6379"
  - "    check: default TCP check of 10.0.0.5:10000 every 30s; set SERVICE_CHECK_TCP=false to disable it"
