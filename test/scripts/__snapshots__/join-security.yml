scripts/join.sh and security says how to join a secured cluster, before it writes a file:
  - |
    scripts/join.sh: the cluster at 10.0.78.9 is secured, so this host needs a join token.
      1. On 10.0.78.9, with the management token in CONSUL_HTTP_TOKEN, run: registry secure join-token -token-only
      2. On this host, run the following with the token that it prints, and with your other options: scripts/join.sh 10.0.78.9 TOKEN
scripts/join.sh and security on a public address refuses a new unsecured cluster without a list, and prints a command that works:
  - |
    scripts/join.sh: 203.0.113.5 is a public address, so an unsecured cluster needs a list of the addresses that may join it and change its data. Nothing was changed. Omit --insecure to create a secured cluster. Otherwise, run this command, and append the addresses of the other hosts after commas: scripts/join.sh --insecure --allow-from 203.0.113.5
  - - "join: this host admits only allowed addresses. Unless the list has the new host's address, first run this here: scripts/join.sh --allow-from 203.0.113.5,ADDRESS"
    - "  http://203.0.113.5:8500/ui/            (web UI: services, problems and recent events, for the addresses of --allow-from)"
    - "join: warning: this cluster is unsecured, so any machine that reaches this host from a private address or from 203.0.113.5 can read and change all of its data. Run scripts/join.sh --secure to secure it without downtime"
    - "join: warning: 203.0.113.5 is a public address, so the cluster's traffic crosses the internet unencrypted"
scripts/join.sh and security on a public address says what to run on a member that refuses this address, before it writes a file:
  - |
    scripts/join.sh: 203.0.113.9 does not allow requests from 203.0.113.5. Nothing was started.
      - If the cluster is unsecured, run this on 203.0.113.9, and append the addresses that ALLOW_FROM in its compose/.env already has: scripts/join.sh --allow-from 203.0.113.5
        Then run this script again.
      - If the cluster is secured, allow this host to reach port 8501 of 203.0.113.9, and pass a join token: scripts/join.sh 203.0.113.9 TOKEN
