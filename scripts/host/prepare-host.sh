#!/usr/bin/env bash
# Changes a host's system for "docker rollcall init" and "docker rollcall host". Runs as root, after the text of apt.sh.
#
#   docker | compose           installs Docker with Compose and Buildx, or only Compose, on Debian or Ubuntu. Prints a line that
#                              starts with "waiting: " when cloud-init or another program delays apt
#   switch-over CONTAINERS PROCESSES traefik|https bash JOIN_SCRIPT ARGUMENT...
#                              stops a site, and adds Traefik or HTTPS. After a failure, removes that part and starts the site again
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=yes LC_ALL=C
apt_log=/var/log/rollcall-apt.log wait_minutes=5
is_available() { [[ $(apt-cache policy "^$1\$") == *'Candidate: '[0-9]* ]]; }
first_available() { for each; do ! is_available "$each" || { echo "$each" && return; }; done; false; }
fail_with_apt() { explain_apt_failure "$apt_log" "$@" >&2 && echo "The output of apt is in $apt_log" >&2 && exit 1; }

# On a new server, cloud-init writes apt's sources and installs packages. A long script of the user may follow, so the timeout is no failure.
await_cloud_init() {
  local waited
  for ((waited = 0; waited < 60 * wait_minutes; waited += 5)); do
    [[ $(cloud-init status 2>/dev/null) == *'status: running'* ]] || break
    ((waited > 0)) || echo "waiting: cloud-init still sets up this server; waiting for up to $wait_minutes minutes"
    sleep 5
  done
}

case $1 in
  docker | compose)
    await_cloud_init
    : >"$apt_log"
    # An interrupted installation would block the next one.
    dpkg --configure -a </dev/null &>/dev/null || true
    apt_update "$apt_log" $wait_minutes || fail_with_apt
    packages=(iproute2 "$(first_available docker-compose-plugin docker-compose-v2 || echo docker-compose)")
    if [[ $1 == docker ]]; then
      packages+=(docker.io)
      for each in docker-cli apparmor ca-certificates; do ! is_available $each || packages+=("$each"); done
      # Without Buildx, Docker 23 and later have only the deprecated classic builder.
      ! buildx=$(first_available docker-buildx-plugin docker-buildx) || packages+=("$buildx")
    fi
    apt_get "$apt_log" $wait_minutes install --no-install-recommends --no-remove --no-upgrade "${packages[@]}" || fail_with_apt "${packages[@]}"
    [[ $1 == compose ]] || systemctl enable --now docker
    ;;
  switch-over)
    read -ra containers <<<"$2"
    for each in "${containers[@]}"; do
      [[ $(docker inspect --format '{{.HostConfig.AutoRemove}}' "$each") == false ]] ||
        { echo "stopping $each would delete the container, because it was started with --rm; save its data, and stop the container yourself" && exit 1; }
    done
    units=()
    for each in $3; do
      unit=$(sed -n 's|.*:/system.slice/\([^/]*\.service\)$|\1|p' "/proc/$each/cgroup" | head -n 1)
      # A process that another service has merely started, such as cron, must not take that service down.
      main=$(systemctl show --value -p MainPID "$unit" 2>/dev/null) || true
      [[ /proc/$each/exe -ef /proc/$main/exe ]] || { echo "process $each is not a service of systemd; stop the process yourself" && exit 1; }
      units+=("$unit")
    done
    on_site() { for each in "${containers[@]}"; do docker "$1" "$each"; done; for each in "${units[@]}"; do systemctl "$1" "$each"; done; } &>/dev/null
    # A lost connection must not leave the site down, so all output waits until the end.
    trap '' HUP PIPE
    on_site stop || true
    if ! output=$("${@:5}" 2>&1); then
      if [[ $4 == https ]]; then "${@:5:2}" --https '' || true; else "${@:5:2}" --no-traefik || docker rm -f rollcall-traefik || true; fi &>/dev/null
      if on_site start; then echo "$output"$'\nthe previous site runs again'; else echo "$output"$'\nthe previous site could not be started again'; fi
      exit 1
    fi
    { for each in "${containers[@]}"; do docker update --restart=no "$each"; done; for each in "${units[@]}"; do systemctl disable "$each"; done; } &>/dev/null || true
    echo "$output"
    ;;
esac
