#!/bin/sh
# Checks that Rollcall can run on this host, before anything is built or copied (docs/reference/requirements.md). Changes nothing. If a
# requirement is not met, prints one line on standard error and exits with status 1. Whatever cannot be determined is accepted, including
# a Docker that does not respond.
#
#   requirements.sh [--network] [--without-compose]    other arguments are ignored
#
#   ROLLCALL_SKIP_REQUIREMENTS    environment: if not empty, nothing is checked
#   ROLLCALL_HOST_ROOT            environment, for tests: the directory that contains lib/modules, sys and dev
#
# In the script of a join command, join-host.sh follows this file, so this file must not exit on success.

fail() {
  echo "$*" >&2
  exit 1
}

# A container that keeps restarting is no evidence of an installation that works.
is_installed() { # SERVICE
  [ -n "$(docker ps -q --filter "label=org.opencontainers.image.title=rollcall/$1" --filter "label=com.docker.compose.service=$1" \
    --filter status=running --filter status=exited 2>/dev/null)" ]
}

check_engine() { # VERSION
  case $(docker version 2>/dev/null) in
    *Podman*) fail "the docker command on this host uses Podman, but Rollcall requires Docker. Install Docker Engine (https://docs.docker.com/engine/install/), then try again" ;;
  esac
  case $1 in
    1[0-9].*) fail "this host has Docker $1, but Rollcall requires Docker 20.10 or later. Install Docker Engine (https://docs.docker.com/engine/install/), then try again" ;;
  esac
  case $(docker info --format '{{.DockerRootDir}} {{.SecurityOptions}} {{.OperatingSystem}}' 2>/dev/null) in
    /var/snap/* | *'Ubuntu Core'*)
      fail "Docker on this host is installed as a snap, which cannot start containers with no-new-privileges, but Rollcall's containers require that option. Back up your Docker volumes, because \"snap remove docker\" deletes them, and remove the snap. Install Docker Engine (https://docs.docker.com/engine/install/), then try again"
      ;;
    *name=rootless*)
      fail "this is rootless Docker, but Rollcall requires a daemon that runs as root, because the agent serves DNS on the host's docker0 interface. Run \"docker context use default\" and unset DOCKER_HOST to use that daemon, then try again"
      ;;
    *'Docker Desktop'*)
      fail "this is Docker Desktop, which runs containers in a virtual machine, but Rollcall requires containers to run on the host itself. Install Docker Engine (https://docs.docker.com/engine/install/), then try again. To try Rollcall on Docker Desktop, run: docker compose -f compose/demo/compose.yml up"
      ;;
  esac
  # The daemon's architecture decides: 32-bit Raspberry Pi OS has a 64-bit kernel.
  case ${NODE_IMAGE:-}$(docker version --format '{{.Server.Arch}}' 2>/dev/null) in
    arm | 386)
      fail "Docker on this host is a 32-bit program, but Rollcall's base image, Node.js 26, requires a 64-bit system such as amd64 or arm64. Install a 64-bit operating system, such as Raspberry Pi OS (64-bit); a 64-bit kernel alone is not enough"
      ;;
  esac
}

check_compose() { # ENGINE_VERSION
  # shellcheck disable=SC2086
  compose_version=$({ ${COMPOSE:-docker compose} version --short || ${COMPOSE:-docker-compose} version --short; } 2>/dev/null) || return 0
  case $compose_version/$1 in
    1.?.* | 1.1?.* | 1.2[0-7].*) fail "this host has docker-compose $compose_version, but Rollcall requires Compose 1.29 or later. Install \"docker compose\", which is the package docker-compose-plugin in Docker's repository, or docker-compose-v2 on Ubuntu" ;;
    # It would fail in the middle, with "KeyError: 'ContainerConfig'" and a renamed container.
    1.*/2[6-9].* | 1.*/[3-9]?.*) fail "docker-compose 1 cannot recreate containers on Docker ${1%%.*}. Install \"docker compose\", which is the package docker-compose-plugin in Docker's repository, or docker-compose-v2 on Ubuntu" ;;
  esac
}

# Succeeds if the module is loaded, loadable or built in.
has_module() { [ -d "$host_root/sys/module/$1" ] || grep -q "/$1\.ko" "$module_lists.dep" "$module_lists.builtin"; }

check_kernel() {
  host_root=${ROLLCALL_HOST_ROOT:-} missing_modules=''
  module_lists=$host_root/lib/modules/$(uname -r)/modules
  [ -r "$module_lists.dep" ] && [ -r "$module_lists.builtin" ] || return 0
  for module in xt_conntrack xt_nat xt_recent ipt_REJECT; do
    has_module "$module" || missing_modules="$missing_modules, $module"
  done
  has_module wireguard || has_module tun || [ -e "$host_root/dev/net/tun" ] || missing_modules="$missing_modules, wireguard (or tun)"
  [ -z "$missing_modules" ] ||
    fail "the private network requires kernel modules that Linux $(uname -r) on this host does not have: ${missing_modules#, }. Install them, or omit --network. They might be in the package kernel-modules-extra on RHEL, or linux-modules-extra-$(uname -r) on Ubuntu"
}

if [ -z "${ROLLCALL_SKIP_REQUIREMENTS:-}" ]; then
  engine_version=$(docker version --format '{{.Server.Version}}' 2>/dev/null) || true
  is_installed registry || check_engine "$engine_version"
  case " $* " in *' --without-compose '*) ;; *) check_compose "$engine_version" ;; esac
  case " $* " in *' --network '*) is_installed network || check_kernel ;; esac
fi
