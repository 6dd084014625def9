#!/usr/bin/env bash
# Permanently removes a host from the cluster, and uninstalls Rollcall from this host.
#
# Usage:
#   scripts/leave.sh [OPTIONS]               Remove this host. The cluster deletes the host's vote, services and
#                                            tokens. The script then removes Rollcall's containers and the `registry`
#                                            and `registrator` commands. It deletes the agent's data and the
#                                            cluster's secrets once a remaining member has confirmed that it has
#                                            them. Your own containers keep running, and your data stays.
#   scripts/leave.sh [OPTIONS] USER@HOST...  Do the same on other hosts over SSH, one host at a time. This host
#                                            stays a member. You can also write ssh://[USER@]HOST[:PORT].
#   scripts/leave.sh [--yes] HOST            Remove another host that is permanently down. HOST is its name in the
#                                            cluster.
#
# Options:
#   --yes                 Do not prompt for confirmation. Without a terminal, this option is required if data would
#                         be lost, if the cluster would lose its quorum, or if the host has deployed containers.
#   --dry-run             Show the effects and the steps, without taking them.
#   --purge               Also delete Rollcall's images and compose/.env. Delete the agent's data even without a
#                         confirmation, as on the last host. The last copy of the backup password stays.
#   --restore-docker-dns  Undo the change of `scripts/join.sh --docker-dns` to /etc/docker/daemon.json, and RESTART
#                         DOCKER. Requires root. On a terminal, the script offers this step. --yes does not imply it.
#
# Environment:
#   CONSUL_HTTP_TOKEN    Management token of a secured cluster. Required only to remove a host that is down.
#   ROLLCALL_BIN         Directory of the commands, if you set this variable for scripts/join.sh.
#
# The script shows the effect on the cluster before it starts, and lists what it has kept when it finishes. It
# removes only Rollcall's own containers, volumes and images. If it is interrupted, run it again to continue.
# To add the host to the cluster again, run scripts/join.sh. A secured cluster requires a new join token.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/run-installer.sh"
