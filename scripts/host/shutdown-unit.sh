# shellcheck shell=bash
# Sourced by scripts/join.sh and scripts/leave.sh, after boot-routes.sh: the systemd unit that takes this host's services out of DNS and Traefik before a shutdown.
# Docker signals all containers at once, and a request that a proxy sends in that moment would fail.
# Both functions do nothing without root or systemd.

shutdown_unit=/etc/systemd/system/rollcall-shutdown.service

install_shutdown_unit() {
  local registrator text
  can_manage_units || return 0
  registrator=$(container_name registrator 2>/dev/null) || true
  [[ $registrator =~ ^[A-Za-z0-9_.-]+$ ]] || return 0
  # Unlike a signal from `docker kill`, this signal does not keep the container from starting at the next boot.
  # If the first command reaches TimeoutStopSec, systemd skips the second.
  # Root may have selected the context rollcall, whose proxy does not start during a shutdown.
  text="# Written by scripts/join.sh, and removed by scripts/leave.sh.
[Unit]
Description=Drain the services of this Rollcall host before a shutdown
After=docker.service

[Service]
Type=oneshot
RemainAfterExit=yes
Environment=DOCKER_CONTEXT=default
ExecStop=-/usr/bin/env timeout 295 docker exec rollcall-recovery node /usr/local/lib/rollcall/recovery.mjs shutdown
ExecStop=-/usr/bin/env docker exec $registrator sh -c 'kill -USR2 -1; sleep 2'
TimeoutStopSec=300

[Install]
WantedBy=multi-user.target"
  if [[ $(cat "$shutdown_unit" 2>/dev/null) == "$text" ]] && systemctl is-enabled --quiet "${shutdown_unit##*/}"; then return 0; fi
  if write_file "$shutdown_unit" 644 echo "$text" && systemctl daemon-reload && systemctl enable --quiet --now "${shutdown_unit##*/}"; then
    say "installed $shutdown_unit, which moves requests to other hosts before this host shuts down"
  else
    say "warning: could not install $shutdown_unit (see above). A reboot might fail a few requests"
  fi
}

remove_shutdown_unit() {
  can_manage_units && [[ -e $shutdown_unit ]] || return 0
  # Without its file, the unit stops without its command.
  systemctl disable --quiet "${shutdown_unit##*/}" && rm "$shutdown_unit" && systemctl daemon-reload || return 0
  systemctl stop --quiet "${shutdown_unit##*/}" 2>/dev/null || true
  say "removed $shutdown_unit"
}
