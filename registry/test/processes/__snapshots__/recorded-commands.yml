"commands recorded from Consul consul version: differs, ours says what it is and where it runs from, in lines of its own":
  - - Rollcall v<number> is compatible with the HTTP API and DNS of Consul v<number>
    - <program and Node>
"commands recorded from Consul consul kv delete -recurse : differs, an empty variable deletes everything, so it is said":
  - - "Warning: the prefix is empty, so this deletes all keys"
"commands recorded from Consul consul services deregister -id=nope: differs, there is no such service, which is said":
  - - 'Warning: no service with the ID "nope" is registered with this agent'
"commands recorded from Consul consul bogus: differs, what was not found is named":
  - - Unknown command "bogus".
"commands recorded from Consul consul --version: differs, ours says what it is and where it runs from, in lines of its own":
  - - Rollcall v<number> is compatible with the HTTP API and DNS of Consul v<number>
    - <program and Node>
"commands recorded from Consul consul members -http-addr=127.0.0.1:1: differs, what to do is said, too":
  - - "Error retrieving members: http://<address> cannot be reached: dial tcp <address>: connect: connection refused"
    - Check that an agent is running at that address. To use another agent, set -http-addr or CONSUL_HTTP_ADDR.
