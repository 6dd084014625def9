the cluster without some hosts loses the services that are there alone, and goes on with the others:
  - - "critical: 1 service would have no instances left: db."
    - "passing: 1 service would keep running on other hosts: web (host1)."
    - "passing: Writes would continue: 2 of 3 servers would remain, and a quorum requires 2."
  - - "passing: No service would lose an instance."
    - "passing: Writes would continue: 2 of 3 servers would remain, and a quorum requires 2."
  - - "passing: 1 service would keep running on other hosts: web (host2)."
    - "passing: Writes would continue after a leader election: 2 of 3 servers would remain, and a quorum requires 2."
the cluster without some hosts writes nothing without a majority:
  - - "critical: 2 services would have no instances left: db and web."
    - "critical: Writes would fail: 1 of 3 servers would remain, and a quorum requires 2. DNS would keep returning the unreachable instances."
the cluster without some hosts does not count on an instance until its port has answered:
  - - "critical: 1 service would have no instances left: db."
    - "passing: 1 service would keep running on other hosts: web (host1)."
    - "warning: Instances do not count until their port has accepted a connection from the agent: db on host1."
    - "passing: Writes would continue: 2 of 3 servers would remain, and a quorum requires 2."
the cluster without some hosts names every service that is lost, and counts many that go on:
  - "passing: 20 services would keep running on other hosts: app1 (host1), app2 (host1), app3 (host1), app4 (host1), app5 (host1), app6 (host1), app7 (host1), app8 (host1), app9 (host1), app10 (host1), app11 (host1) and 9 more."
the cluster without some hosts suggests draining a host with deployed containers, or abandoning it when it is down:
  - - Topic: deployments
      Status: warning
      Text: host3 has deployed containers of shop. To move them first, run "docker rollcall drain host3".
  - - Topic: deployments
      Status: warning
      Text: host3 has deployed containers of shop. If host3 has failed permanently, run "docker rollcall abandon host3".
the cluster without some hosts suggests a host for a name that none has:
  - - There is no host named "hots2". Did you mean host2?
    - 'There is no host named "printer". Known hosts: golden, host1, host2 and host3.'
