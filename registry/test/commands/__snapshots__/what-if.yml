what-if is about the host of the agent, and ends with 2 when something would be lost:
  - |
    If host1 went down:
      1 service would have no instances left: db.
      1 service would keep running on other hosts: web (nas).
      Writes would fail: 0 of 1 server would remain, and a quorum requires 1.
      1 lock could be released: jobs/a.
what-if ends with 0 for a host that can be spared, and with 1 for one that nobody knows:
  - |
    There is no host named "hots1". Did you mean host1?
  - |
    There is no host named "10.0.0.9". Did you mean nas?
what-if leaves standard output of maintenance as it is, and does without the list at an agent of Consul:
  - "Error: the agent does not support this command, probably because it runs Consul"
