the commands of a Docker host are written once, and anew for another project:
  - "installed commands in /home/own: registry registrator"
  - 'registry: the registry container is not running on this host; check it with "docker ps -a", or start it with scripts/join.sh'
the commands of a Docker host neither replace nor hide a program of somebody else:
  - |-
    the "registry" command was not installed, because this host already has /home/bin/registry
    the "registrator" command was not installed, because this host already has /home/own/registrator
the commands of a Docker host go into the next folder where the first cannot be written, and say how it comes into PATH:
  - "installed commands in /home/.local/bin: registry registrator. To add that directory to your PATH, run: export PATH=/home/.local/bin:$PATH"
  - the "registry" command was not installed, because you cannot write to /home/a file/bin; set ROLLCALL_BIN to another directory
the commands of a Docker host ask a terminal before a snapshot is restored, unless -yes is given:
  - 'This replaces all cluster state with the contents of a file. Type "yes" to continue: registry: cancelled; nothing was changed'
