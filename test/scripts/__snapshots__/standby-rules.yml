scripts/host/standby-rules.sh redirects nothing if the rules could not expire:
  - |
    the standby DNS server requires the kernel module xt_time or xt_recent; install one of them before the next upgrade
