scripts/join.sh reads compose/.env as Compose does keeps the options of the first run in a second run without options:
  - - "join: public address 10.0.77.22: compose/.env says so. Also here: 10.0.78.5 on lan1. To choose another: --public-ip ADDRESS"
    - "join: compose/.env stays as it is"
scripts/join.sh reads compose/.env as Compose does takes the address of the default route, names the others, and says how to choose:
  - - "join: public address 10.0.78.5: it is on lan1, where the default route goes. Also here: 10.0.77.22 on lan0. To choose another: --public-ip ADDRESS"
scripts/join.sh reads compose/.env as Compose does --with speaks of the programs of the demo only:
  - - "join: removing distributed_client, which is not asked for here any more"
scripts/join.sh reads compose/.env as Compose does a new host is the project "rollcall"; one that has data keeps the name it is under:
  - - "join: this host's registry and its data belong to the Compose project \"compose\": that name stays"
