scripts/join.sh on a terminal a new cluster is offered protection before anything is written:
  - |-
    join: public address 10.0.78.5: compose/.env says so. Also here: 10.0.77.22 on lan0. To choose another: --public-ip ADDRESS
    join: containers ask for names at 172.17.0.1
    join: this host begins a new cluster. In an open one, everybody who reaches a host may read and change everything; in a protected one, hosts and
    join: requests need tokens, and names are found without. --secure and --insecure answer beforehand
    join: protect it? [Y/n]
scripts/join.sh on a terminal --secure says what it will change in a cluster that runs, and no changes nothing:
  - |
    join: public address 10.0.78.5: compose/.env says so. Also here: 10.0.77.22 on lan0. To choose another: --public-ip ADDRESS
    join: containers ask for names at 172.17.0.1
    join: --secure changes this, while the cluster works:
    join:   all hosts get certificates and encrypt what they send to each other; new hosts need a join token
    join:   you get the management token, which is shown once
    join:   Rollcall's other containers on this host are started anew, with tokens; yours go on running
    join:   requests without a token succeed until "registry secure -require-tokens"
    join:   there is no way back to an open cluster
    join: go on? [Y/n; yes in 30 s] scripts/join.sh: the cluster stays open
