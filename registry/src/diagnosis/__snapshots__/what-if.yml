the cluster without some hosts loses the services that are there alone, and goes on with the others:
  - - "critical: 1 service has no instance left: db."
    - "passing: 1 service goes on elsewhere: web (host1)."
    - "passing: Writes go on: 2 of 3 servers answer, and 2 are needed."
  - - "passing: No service loses an instance."
    - "passing: Writes go on: 2 of 3 servers answer, and 2 are needed."
  - - "passing: 1 service goes on elsewhere: web (host2)."
    - "passing: Writes go on after an election: 2 of 3 servers answer, and 2 are needed."
the cluster without some hosts writes nothing without a majority:
  - - "critical: 2 services have no instance left: db and web."
    - "critical: Nothing can be written: 1 of 3 servers answers, and 2 are needed. DNS goes on handing out the lost instances."
the cluster without some hosts names every service that is lost, and counts many that go on:
  - "passing: 20 services go on elsewhere: app1 (host1), app2 (host1), app3 (host1), app4 (host1), app5 (host1), app6 (host1), app7 (host1), app8 (host1), app9 (host1), app10 (host1), app11 (host1) and 9 more."
the cluster without some hosts suggests a host for a name that none has:
  - - No host is called "hots2". Did you mean host2?
    - 'No host is called "printer". Known hosts: golden, host1, host2 and host3.'
