commands that are probably not meant deleting under an empty prefix asks with the number of keys:
  - - 'The prefix is empty, so this deletes all keys: 3. Type "yes" to continue: '
  - |
    Cancelled. Nothing was changed.
  - - 'The prefix is empty, so this deletes all keys: 3. Type "yes" to continue: '
  - |
    Cancelled. Nothing was changed.
  - |
    Warning: the prefix is empty, so this deletes all keys
    Success! Deleted keys with prefix: 
commands that are probably not meant restoring a snapshot asks, and says what is replaced; as consul it does not, like Consul:
  - "The cluster's keys (1), services (3) and nodes (1) are replaced by those of <time> UTC. Type \"yes\" to continue: "
commands that are probably not meant a value that stands in standard input and is not asked for is missed:
  - |
    Warning: no DATA was given, so the value is empty; "-" as DATA reads it from standard input
    Success! Data written to: k
commands that are probably not meant words that mean nothing to a command are named:
  - |
    Warning: unexpected argument "status"; usage: consul maint [-enable | -disable] [options]
commands that are probably not meant "maint enable" and flags with a detached false change nothing:
  - '"enable" does nothing: expected -enable or -disable, or "maint on"'
  - 'Error: unexpected argument "false"; to turn an option off, write -option=false'
  - 'Error: unexpected argument "false"; to turn an option off, write -option=false'
commands that are probably not meant an empty variable does not widen what a flag narrows without a word:
  - '-service is empty, so this is for the whole node. Type "yes" to continue: '
  - '-node is empty, so it chooses all. Type "yes" to continue: '
  - '-service is empty, so it chooses all. Type "yes" to continue: '
commands that are probably not meant a service that is not registered is not deregistered, and one that is can be named:
  - |
    Warning: no service with the id "web" was registered with this agent; "web" is the name of web1
    Deregistered service: web
  - |
    Error: 2 services are called "cache"; choose one by its id: cache1, cache2
  - 'Error: "registry" is a file or folder here; the service is named by -id=registry'
commands that are probably not meant a service that is registered by its name alone is told the flags:
  - Without a file it is "registry services register -name=api -port=8080".
commands that are probably not meant as consul, options behind an argument do nothing that they do not do with Consul:
  - |
    Error! Too many arguments (expected 1, got 2)
    -recurse was given after an argument. Put options before arguments.
commands that are probably not meant maintenance is begun and ended with a word, for this node or one of its services:
  - "Warning: it was in maintenance already, and the reason stays: new disk"
  - |
    Error: no service of this agent has the id or the name "nope"
  - |
    SERVICE is empty: expected an id or a name, or no argument for the whole node
  - |
    Error: there is no node "host2"; "consul members" lists them
  - |
    Error: there is no node ""; "consul members" lists them
commands that are probably not meant files are read however they were saved, and values are bytes:
  - |
    Error! Expected JSON, received "tree.json"; a file is named with "@": kv import @tree.json
commands that are probably not meant values are shown as text in JSON, and without a line end, where that is asked for:
  - |
    Error querying Consul agent: the value of binary is not UTF-8: -raw has no JSON for it; without -raw it is base64
commands that are probably not meant dns shows the reason for maintenance:
  - "left out: in maintenance: new disk"
  - "left out: node host1 is in maintenance: new roof"
