scripts/join.sh on a terminal --secure says what it will change in a cluster that runs, and no changes nothing:
  - |
    join: using the public address 10.0.78.5 (set in compose/.env). This host also has 10.0.77.22 on lan0; to choose another address, use --public-ip ADDRESS
    join: the DNS address for containers is 172.17.0.1
    join: --secure will make these changes, without downtime:
    join:   all hosts get certificates and encrypt the traffic between their agents; new hosts need a join token
    join:   the management token is created and shown only once
    join:   Rollcall's other containers on this host are recreated with ACL tokens; your own containers keep running
    join:   requests without a token are still allowed until you run "registry secure -require-tokens"
    join:   you cannot undo this: a secured cluster cannot become unsecured again
    join: continue? [Y/n; yes in 30 s] scripts/join.sh: cancelled; the cluster remains unsecured
scripts/join.sh on a terminal --secure does not lose the management token which it repeats at the end, and does not keep:
  - - "Management token: SECRET"
    - "join: save the management token now, because it is not shown again: SECRET"
scripts/join.sh on a terminal --secure does not lose the management token if nobody answers the prompt:
  - - "join: warning: this host has a copy of the management token, because the run that secured the cluster had no terminal, was unattended or did not finish. Print the token, save it, and then delete the copy:"
    - "  docker exec -u 10001 rollcall-registry-1 cat /data/management-token"
    - "  docker exec -u 10001 rollcall-registry-1 rm /data/management-token"
