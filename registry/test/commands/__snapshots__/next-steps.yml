commands that lead on services searches as the page does:
  - |
    No service matches tag:v3.
commands that lead on an error about a file says so when the command runs in a container, and how to do without the file:
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry snapshot save - >FILE'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry snapshot restore - <FILE'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry services register - <FILE'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry kv put KEY - <FILE'
  - This command is running in a container and cannot access files on the host. Pass the token in CONSUL_HTTP_TOKEN instead.
commands that lead on kv delete -recurse counts the keys, and names those beside the folder:
  - "That was 3 keys, 1 of them outside site/: sites/b."
  - No key began so.
commands that lead on events corrects a name, maint says that there is nothing, and acl names the way to tokens:
  - |
    Nothing happened that these options ask for.
  - |
    Nothing is in maintenance on this host. "registry status" shows that of all hosts.
commands that lead on a restore and dns name hosts whose instances nobody checks:
  - "No agent of this cluster runs on former, host2 and host3: DNS hands out the instances there, and nobody checks them. A host that had an agent is removed within minutes, unless that joins; others stay."
