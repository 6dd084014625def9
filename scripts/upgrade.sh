#!/usr/bin/env bash
# Upgrades Rollcall's containers and Traefik on this host, with their security updates. The cluster and your containers
# keep running. scripts/join.sh runs this script when it finds newer images, so `git pull && ./scripts/join.sh` also
# upgrades a host, but fetches no security updates.
#
# Usage:
#   scripts/upgrade.sh [--yes] [--dry-run] [--now] [--no-build | --back]
#
# Options:
#   --yes         Do not prompt before replacing the agent.
#   --dry-run     Show the steps, without taking them.
#   --now         Do not wait until the cluster can tolerate the restart of this server.
#   --no-build    Use the existing images instead of pulling and building images. Leave Traefik alone.
#   --back        Roll back to the images that this host ran before the last upgrade.
#
# Environment:
#   COMPOSE       Compose command to use if both are installed, for example COMPOSE=docker-compose.
#   NODE_IMAGE    Base image to pull and to build from (default: node:26-bookworm-slim).
#
# The script pulls Traefik and the base image, and builds the images with Debian's updates. A host without internet
# access keeps its images. The script then shows what will change. It waits until no other server is being upgraded and the
# other servers have a quorum without this server. It then starts a standby DNS server with a copy of the catalog,
# replaces the agent, and waits until the new agent is healthy. If the new agent fails, the script starts the
# previous version again. If the script is interrupted, run it again to continue. A non-voting server does not wait
# for the other servers.
# In the tunnel, the agent depends on the network container. The script then replaces that container first, in the
# same way, and waits until the other hosts answer.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/run-installer.sh"
