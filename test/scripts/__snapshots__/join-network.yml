scripts/join.sh on a host of the private network warns if that fails, unless the image is too old to know the command:
  - - "join: warning: could not block the addresses of the private network, so traffic of containers might leave this host unencrypted while the tunnel is down: REASON"
