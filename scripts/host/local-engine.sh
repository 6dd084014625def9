#!/bin/sh
# Makes the docker command use this host's engine if the user has selected the context "rollcall". That context leads to all hosts, and hides
# Rollcall's own containers. Source this file, or run its text on another host as `sh -c TEXT with-local-engine COMMAND...`.
case ${DOCKER_HOST:-$(docker context inspect --format '{{.Endpoints.docker.Host}}' 2>/dev/null </dev/null || true)} in
  */rollcall/docker.sock)
    unset DOCKER_HOST
    export DOCKER_CONTEXT=default
    ;;
esac
[ "$0" != with-local-engine ] || exec "$@"
