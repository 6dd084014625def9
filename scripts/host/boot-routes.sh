# shellcheck shell=bash
# Sourced by scripts/join.sh and scripts/leave.sh, after private-network.sh: the systemd unit that blocks the addresses of the private
# network at boot. Docker may start other containers before the network container, and their packets would follow the default route.
# The unit also holds back the DNS queries of deployed containers, for a minute at most (registrator/src/network/names/boot-hold.ts).
# Both functions do nothing without root or systemd.

routes_unit=/etc/systemd/system/rollcall-routes.service

can_manage_units() { ((EUID == 0)) && [[ -d /run/systemd/system ]]; }

install_boot_routes() {
  local folder text
  can_manage_units || return 0
  folder=$(network_volume data | xargs -r docker volume inspect --format '{{.Mountpoint}}') || true
  [[ -n $folder ]] || return 0
  folder=${folder//%/%%}
  text="# Written by scripts/join.sh, and removed by scripts/leave.sh.
[Unit]
Description=Block the addresses of Rollcall's private network outside its tunnel
# A network manager may delete routes while it starts.
After=network-online.target
Before=docker.service
ConditionPathExists=$folder/network/private-key.routes

[Service]
Type=oneshot
WorkingDirectory=$folder
ExecStart=/usr/bin/env ip -force -batch network/private-key.routes
ExecStart=-/bin/sh -c 'test ! -e /sys/class/net/rollcall && test -e network/private-key.hold && systemd-run --quiet --on-active=60 --timer-property=AccuracySec=1 /usr/bin/env ip rule flush priority 4210 && ip -force -batch network/private-key.hold'

[Install]
WantedBy=docker.service"
  if [[ $(cat "$routes_unit" 2>/dev/null) == "$text" ]] && systemctl is-enabled --quiet "${routes_unit##*/}"; then return 0; fi
  if write_file "$routes_unit" 644 echo "$text" && systemctl enable --quiet "${routes_unit##*/}"; then
    say "installed $routes_unit, which blocks the addresses of the private network at boot, until the tunnel is up"
  else
    say "warning: could not install $routes_unit (see above). After a reboot, traffic of containers might leave this host unencrypted until the network container has started"
  fi
}

remove_boot_routes() {
  can_manage_units && [[ -e $routes_unit ]] || return 0
  systemctl disable --quiet "${routes_unit##*/}" && rm "$routes_unit" && systemctl daemon-reload || return 0
  say "removed $routes_unit"
}
