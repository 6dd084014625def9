commands that lead on services searches as the page does:
  - |
    No service matches tag:v3.
commands that lead on an error about a file says so when the command runs in a container, and how to do without the file:
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry snapshot save - >backup-$(date +%s).snap'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry snapshot restore - <FILE'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry services register - <FILE'
  - 'This command is running in a container and cannot access files on the host. Use "-" for standard input or output: registry kv put KEY - <FILE'
  - This command is running in a container and cannot access files on the host. Pass the token in CONSUL_HTTP_TOKEN instead.
commands that lead on kv delete -recurse counts the keys, and names those beside the folder:
  - "Deleted 3 keys, including 1 outside site/: sites/b."
  - No keys matched the prefix.
commands that lead on events corrects a name, maint says that there is nothing, and acl names the way to tokens:
  - |
    No matching events.
  - |
    Nothing is in maintenance mode on this host. Run "registry status" to check all hosts.
commands that lead on a restore and dns name hosts whose instances nobody checks:
  - No agent of this cluster is running on former, host2 and host3. DNS still returns the instances registered there, but their health is not checked. A host that used to have an agent is removed within minutes, unless its agent joins. Other hosts remain in the catalog.
