the command line dns shows what a resolver gets, and why instances are left out:
  - - host1  db1  10.0.0.1:5432   in the response
    - 'host1  db2  10.0.0.2:5432   excluded: check "service:db2" is critical'
    - "host1  db3  [fd00::3]:5432  excluded: its address family does not match the query type A"
the command line in a clone nothing was installed in, it says what brings a Node and the packages:
  - |
    registry: its packages are not installed. Run scripts/node.sh npm ci in the repository.
  - |
    registry: needs Node 26 or newer; found none. Run scripts/node.sh in the repository, or install one.
"an agent that cannot start says why and ends with 1 a -join that nobody answers: a fresh agent ends, one that knows members warns and goes on":
  - "[WARN] agent: join failed, continuing with 1 previously known members: 1 error occurred: | * Failed to join 127.255.255.254:1: dial tcp 127.255.255.254:1: connect: connection refused"
