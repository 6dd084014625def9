commands that are probably not meant deleting under an empty prefix asks with the number of keys:
  - - 'The prefix is empty, so this deletes all keys (3 in total). Type "yes" to continue: '
  - |
    Cancelled. Nothing was changed.
  - - 'The prefix is empty, so this deletes all keys (3 in total). Type "yes" to continue: '
  - |
    Cancelled. Nothing was changed.
  - |
    Warning: the prefix is empty, so this deletes all keys
    Success! Deleted keys with prefix: 
commands that are probably not meant restoring a snapshot asks, and says what is replaced; as consul it does not, like Consul:
  - "The cluster's keys (1), services (3) and nodes (1) will be replaced with the contents of the snapshot from <time> UTC. Type \"yes\" to continue: "
commands that are probably not meant a value that stands in standard input and is not asked for is missed:
  - |
    Warning: no DATA was given, so the value is empty; to read the value from standard input, pass "-" as DATA
    Success! Data written to: k
commands that are probably not meant words that mean nothing to a command are named:
  - |
    Warning: unexpected argument "status"; usage: consul maint [-enable | -disable] [options]
commands that are probably not meant "maint enable" and flags with a detached false change nothing:
  - '"enable" is not a valid argument; use -enable or -disable, or "maint on" or "maint off"'
  - 'Error: unexpected argument "false"; to turn an option off, write -option=false'
  - 'Error: unexpected argument "false"; to turn an option off, write -option=false'
commands that are probably not meant an empty variable does not widen what a flag narrows without a word:
  - '-service is empty, so this applies to the whole node. Type "yes" to continue: '
  - '-node is empty, so it matches everything. Type "yes" to continue: '
  - '-service is empty, so it matches everything. Type "yes" to continue: '
commands that are probably not meant a service that is not registered is not deregistered, and one that is can be named:
  - |
    Warning: no service with the ID "web" is registered with this agent; the service named "web" has these IDs: web1
    Deregistered service: web
  - |
    Error: 2 services are named "cache"; specify one of these IDs: cache1, cache2
  - 'Error: "registry" is also the name of a local file or directory; to deregister the service, use -id=registry'
commands that are probably not meant a service that is registered by its name alone is told the flags:
  - To register a service without a file, run "registry services register -name=api -port=8080".
commands that are probably not meant as consul, options behind an argument do nothing that they do not do with Consul:
  - |
    Error! Too many arguments (expected 1, got 2)
    -recurse was given after an argument. Put options before arguments.
commands that are probably not meant maintenance is begun and ended with a word, for this node or one of its services:
  - "Warning: maintenance mode was already enabled, so the existing reason is kept: new disk"
  - |
    Error: this agent has no service with the ID or name "nope"
  - |
    SERVICE is empty; specify a service ID or name, or omit the argument to select the whole node
  - |
    Error: node "host2" was not found; run "consul members" to list the nodes
  - |
    Error: node "" was not found; run "consul members" to list the nodes
commands that are probably not meant files are read however they were saved, and values are bytes:
  - |
    Error! Expected JSON, received "tree.json"; to read a file, put "@" before its name: kv import @tree.json
commands that are probably not meant values are shown as text in JSON, and without a line end, where that is asked for:
  - |
    Error querying Consul agent: the value of binary is not valid UTF-8, so it cannot be printed as JSON text; omit -raw to print it in base64
commands that are probably not meant dns shows the reason for maintenance:
  - "excluded: in maintenance mode: new disk"
  - "excluded: node host1 is in maintenance mode: new roof"
