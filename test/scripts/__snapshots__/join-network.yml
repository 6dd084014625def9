scripts/join.sh on a host of the private network refuses a listener port that another program has, but not the one that its own container has:
  - - "scripts/join.sh: another process is using 172.17.0.1:8656, which the private network needs for its DNS listener; set NETWORK_LISTENER_PORT to a free port in compose/.env, then run this script again"
