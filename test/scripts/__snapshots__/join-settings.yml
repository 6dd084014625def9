scripts/join.sh reads compose/.env as Compose does keeps the options of the first run in a second run without options:
  - - "join: using the public address 10.0.77.22 (set in compose/.env). This host also has 10.0.78.5 on lan1; to choose another address, use --public-ip ADDRESS"
    - "join: compose/.env is unchanged"
scripts/join.sh reads compose/.env as Compose does takes the address of the default route, names the others, and says how to choose:
  - - "join: using the public address 10.0.78.5 (on lan1, the interface of the default route). This host also has 10.0.77.22 on lan0; to choose another address, use --public-ip ADDRESS"
scripts/join.sh reads compose/.env as Compose does --with speaks of the programs of the demo only:
  - - "join: removing distributed_client, which is no longer enabled on this host"
scripts/join.sh reads compose/.env as Compose does a new host is the project "rollcall"; one that has data keeps the name it is under:
  - - "join: keeping the Compose project name \"compose\", because this host's agent and data belong to that project"
