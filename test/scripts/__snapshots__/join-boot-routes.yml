scripts/join.sh blocks the ranges of the private network at boot with a unit that it announces once, and removes with the network:
  - - "join: installed /etc/systemd/system/rollcall-routes.service, which blocks the addresses of the private network at boot, until the tunnel is up"
  - |
    # Written by scripts/join.sh, and removed by scripts/leave.sh.
    [Unit]
    Description=Block the addresses of Rollcall's private network outside its tunnel
    # A network manager may delete routes while it starts.
    After=network-online.target
    Before=docker.service
    ConditionPathExists=/srv/100%% docker/volumes/data/_data/network/private-key.routes

    [Service]
    Type=oneshot
    WorkingDirectory=/srv/100%% docker/volumes/data/_data
    ExecStart=/usr/bin/env ip -force -batch network/private-key.routes
    ExecStart=-/bin/sh -c 'test ! -e /sys/class/net/rollcall && test -e network/private-key.hold && systemd-run --quiet --on-active=60 --timer-property=AccuracySec=1 /usr/bin/env ip rule flush priority 4210 && ip -force -batch network/private-key.hold'

    [Install]
    WantedBy=docker.service
scripts/join.sh blocks the ranges of the private network at boot and only warns if systemd refuses:
  - - "join: warning: could not install /etc/systemd/system/rollcall-routes.service (see above). After a reboot, traffic of containers might leave this host unencrypted until the network container has started"
