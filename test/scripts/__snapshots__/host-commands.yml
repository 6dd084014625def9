the commands of a Docker host are written once, and anew for another project:
  - "new commands in /home/own: registry registrator"
  - 'registry: its container does not run on this host; "docker ps -a" shows it, and scripts/join.sh starts it'
the commands of a Docker host neither replace nor hide a program of somebody else:
  - |-
    "registry" stays the program that this host has, /home/bin/registry
    "registrator" stays the program that this host has, /home/own/registrator
the commands of a Docker host go into the next folder where the first cannot be written, and say how it comes into PATH:
  - "new commands in /home/.local/bin: registry registrator. It is not in PATH yet: export PATH=/home/.local/bin:$PATH"
  - '"registry" is no command here: this user cannot write to /home/a file/bin; ROLLCALL_BIN=FOLDER chooses another place'
the commands of a Docker host ask a terminal before a snapshot is restored, unless -yes is given:
  - 'All that the cluster has now is replaced by a file. Type "yes" to do it: registry: nothing was done'
