scripts/host/requirements.sh refuses Docker from the snap, unless Rollcall is installed already:
  - |
    Docker on this host is installed as a snap, which cannot start containers with no-new-privileges, but Rollcall's containers require that option. Back up your Docker volumes, because "snap remove docker" deletes them, and remove the snap. Install Docker Engine (https://docs.docker.com/engine/install/), then try again
scripts/host/requirements.sh refuses a 32-bit Docker, whatever the kernel is, unless Rollcall is installed already:
  - |
    Docker on this host is a 32-bit program, but Rollcall's base image, Node.js 26, requires a 64-bit system such as amd64 or arm64. Install a 64-bit operating system, such as Raspberry Pi OS (64-bit); a 64-bit kernel alone is not enough
scripts/host/requirements.sh refuses rootless Docker, unless Rollcall is installed already:
  - |
    this is rootless Docker, but Rollcall requires a daemon that runs as root, because the agent serves DNS on the host's docker0 interface. Run "docker context use default" and unset DOCKER_HOST to use that daemon, then try again
scripts/host/requirements.sh refuses Docker Desktop, unless Rollcall is installed already:
  - |
    this is Docker Desktop, which runs containers in a virtual machine, but Rollcall requires containers to run on the host itself. Install Docker Engine (https://docs.docker.com/engine/install/), then try again. To try Rollcall on Docker Desktop, run: docker compose -f compose/demo/compose.yml up
scripts/host/requirements.sh refuses Podman, unless Rollcall is installed already:
  - |
    the docker command on this host uses Podman, but Rollcall requires Docker. Install Docker Engine (https://docs.docker.com/engine/install/), then try again
scripts/host/requirements.sh refuses an old Docker, unless Rollcall is installed already:
  - |
    this host has Docker 19.03.15, but Rollcall requires Docker 20.10 or later. Install Docker Engine (https://docs.docker.com/engine/install/), then try again
scripts/host/requirements.sh refuses a Compose that cannot read the files, unless Compose is not needed:
  - |
    this host has docker-compose 1.25.0, but Rollcall requires Compose 1.29 or later. Install "docker compose", which is the package docker-compose-plugin in Docker's repository, or docker-compose-v2 on Ubuntu
scripts/host/requirements.sh for the private network names the missing modules, only when the host joins that network:
  - |
    the private network requires kernel modules that Linux 6.12.0 on this host does not have: xt_recent, ipt_REJECT, wireguard (or tun). Install them, or omit --network. They might be in the package kernel-modules-extra on RHEL, or linux-modules-extra-6.12.0 on Ubuntu
