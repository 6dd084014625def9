#!/usr/bin/env bash
# Adds this host to a cluster, or creates a cluster on the first host. You can run it again at any time.
#
# Usage:
#   scripts/join.sh [OPTIONS] [JOIN_IP TOKEN]           create a secured cluster, or join the cluster of JOIN_IP
#   scripts/join.sh --insecure [OPTIONS] [JOIN_IP]      do the same for an unsecured cluster
#   scripts/join.sh --tunnel [OPTIONS] [JOIN_IP TOKEN]  do the same for a cluster with hosts behind NAT
#   scripts/join.sh [OPTIONS] USER@HOST...              set up this host, then the other hosts over SSH
#   scripts/join.sh --hand-out                          print a join command to run on another host
#
# Arguments:
#   JOIN_IP              Address or name of any host that is already a member. Omit it on the first host.
#   TOKEN                Join token, which a secured cluster requires. To hide it from other users, pass "-" to read
#                        it from standard input, or @FILE to read it from a file.
#   USER@HOST            Another host to add or upgrade over SSH, also written ssh://[USER@]HOST[:PORT]. The host
#                        needs only Docker with Compose. --secure, --insecure, --allow-from, --network, --no-network,
#                        --projects and --docker-dns apply to all hosts. With --floating-ip or --entry-hook, the
#                        options for Traefik also apply to the first two of these hosts. All other options apply only
#                        to this host.
#
# Security (docs/guides/security.md):
#   --secure             Secure an existing cluster without downtime: hosts then need a join token, and requests
#                        need an ACL token. A new cluster is secured without this option. Its first host prints the
#                        management token once. Without a terminal, the host also keeps a copy until you delete it.
#   --insecure           Create an unsecured cluster. On a public address, this requires --allow-from or USER@HOST.
#   --allow-from CIDR[,CIDR...]
#                        Let these public addresses or ranges use the API and the web UI, which otherwise serve only
#                        private addresses and members. In an unsecured cluster, they can also join. Can be repeated.
#                        Replaces this host's list, and restarts the agent if the list changes; "none" clears it.
#
# Networking (docs/guides/private-network.md):
#   --network            Connect this host to the private network, in which containers on all hosts can reach each
#                        other. Requires a secured cluster or --insecure, because any host that joins an unsecured
#                        cluster can reach all of these containers.
#   --no-network         Remove this host from the private network.
#   --projects "NAME..." Run these Compose projects across hosts. Projects with the same name are merged on all
#                        hosts that list them. Replaces this host's list; pass "" to clear it. Requires --network
#                        and a secured cluster (docs/guides/compose.md).
#   --docker-dns         Make the agent the DNS server of all containers on this host. This sets "dns" in
#                        /etc/docker/daemon.json and RESTARTS DOCKER once. The private network requires it with
#                        Docker 28 or later, or if the host's resolver is on loopback. In those cases, the script
#                        offers it on a terminal. Projects of "docker rollcall" do not need it.
#   --public-ip ADDRESS  Address at which other hosts reach this host (default: detected automatically). In the
#                        tunnel, this can be the address of a router that forwards UDP port 51820 to this host.
#   --tunnel             Run the cluster inside the private network, so that hosts behind NAT can join and only UDP
#                        port 51820 is open (docs/guides/nat.md). Implies --secure and --network. A new host behind
#                        NAT does not vote unless you pass --vote. On a member, moves the host into the tunnel.
#
# Traefik (docs/guides/traefik.md):
#   --with traefik       Run Traefik on this host, as the reverse proxy for the websites on all hosts.
#   --no-traefik         Remove Traefik from this host.
#   --https EMAIL        Get certificates for Traefik from Let's Encrypt. By passing your email address, you accept
#                        the terms of Let's Encrypt. Pass "" to return to plain HTTP.
#   --floating-ip ADDRESS
#                        Share this unused IPv4 address of your network with the other hosts that have the same
#                        option. keepalived moves the address to a host whose Traefik works. Pass "" to stop.
#   --entry-hook FILE    Instead, run this script on one host whose Traefik works, to point a cloud address or a
#                        DNS record to that host (docs/reference/entry-point.md). Pass "" to stop.
#                        Instead of a file, you can name the hook "hetzner" or "cloudflare".
#   --hook-settings FILE Pass the NAME=VALUE lines of this file to the hook as environment variables.
#   --dns-challenge PROVIDER
#                        Get certificates with DNS challenges, through this provider of Traefik. Pass "" to stop.
#   --dns-credentials FILE
#                        Pass the NAME=VALUE lines of this file to that provider.
#
# Voting (docs/guides/hosts.md):
#   --no-vote            Make this host a non-voting server. It stores all data and answers DNS queries, but writes
#                        do not depend on it. Use this for a host with an unreliable connection, and from the
#                        sixth host on. The first host of a new cluster must vote.
#   --vote               Make this host a voter again. With USER@HOST, both options apply to those hosts, and to
#                        this host only if you also pass JOIN_IP.
#
# Other options:
#   --name NAME          Name of this host in the cluster (default: the hostname).
#   --servers N          On the first host, the number of servers to wait for before the cluster starts (default: 1).
#                        A new secured cluster always starts with one server, so use this with --insecure.
#   --with app|client    Also run the demo application or the demo client on this host. Can be repeated.
#   --hand-out           Print a join command that adds or upgrades another host. That host needs only Docker with
#                        Compose, because it downloads the files and images from this host. The command expires
#                        after an hour. The first host of a cluster prints it automatically.
#   --copy-tokens        Only give Rollcall's containers the agent's present tokens, during a rotation of the secrets.
#   --dry-run            Check the hosts and show the steps, without taking them.
#   --yes                Do not prompt before upgrading this host or securing an existing cluster.
#
# Environment:
#   COMPOSE              Compose command to use if both are installed, for example COMPOSE=docker-compose.
#   CONSUL_HTTP_TOKEN    Management token of a secured cluster. If it is set, --hand-out includes a join token.
#   ROLLCALL_BIN         Directory for the `registry` and `registrator` commands (default: /usr/local/bin, or
#                        ~/.local/bin if you are not root). If it is set, the Docker plugin is installed in its
#                        subdirectory cli-plugins.
#
# The script detects the host's public address, the address of docker0 and the group of the Docker socket, and
# saves them in compose/.env. It keeps existing settings unless an argument changes them. It then builds any
# missing or outdated images, starts the Compose project in compose/, installs the `registry`, `registrator` and
# `docker rollcall` commands, and waits until this host has joined and votes as configured. If that takes over a
# minute, or the cluster has not started yet, the script says so and still exits with status 0. If a running
# cluster cannot connect to this host, for example because of NAT or a firewall, the script exits with status 1.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
source "$(dirname "${BASH_SOURCE[0]}")/host/run-installer.sh"
