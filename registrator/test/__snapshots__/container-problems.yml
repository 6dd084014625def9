a service whose last container crashed is a problem with its cause until `docker start`:
  - - c1 has no instance any more
    - Its container on golden exited with 1 0 seconds ago. docker start c1 starts it again; if it is not needed any more, docker rm c1 ends this problem.
a service whose last container crashed is one after `docker kill` and without memory, until `docker rm`:
  - Its container on golden was killed 0 seconds ago. docker start c1 starts it again; if it is not needed any more, docker rm c1 ends this problem.
  - Its container on golden ran out of memory 0 seconds ago. docker start c1 starts it again; if it is not needed any more, docker rm c1 ends this problem.
a container that its restart policy starts again is one problem for as long as it keeps crashing, until it has run for a minute or is stopped:
  - c1 on golden keeps crashing
  - c1 on golden keeps crashing
a registration that the agent refuses is a problem with the reason until the container is mended or gone:
  - - c1 on golden is not registered
    - "The agent refuses its container c1: Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true. The registrator goes on trying."
  - - c1 on golden is not registered
    - "The agent refuses its container c1: Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true. The registrator goes on trying."
a registration that the agent refuses is a problem of the token until the registrator has the right one, and none in the first seconds:
  - - The agent on golden refuses the token of a registrator
    - "The reason: the cluster does not recognize the token. Containers that start are not registered. scripts/join.sh gives the registrator of a host its token; another one needs CONSUL_HTTP_TOKEN, with write on all services."
  - - The agent on golden refuses the token of a registrator
    - "The reason: the token does not have permission to register services. Containers that start are not registered. scripts/join.sh gives the registrator of a host its token; another one needs CONSUL_HTTP_TOKEN, with write on all services."
the default check follows the cluster's setting, leaves maintenance alone, and is shown by `explain`:
  - "info: add the default check of host1:c1:6379"
  - "    check: default TCP check of 10.0.0.5:10000 every 30s; set SERVICE_CHECK_TCP=false to disable it"
