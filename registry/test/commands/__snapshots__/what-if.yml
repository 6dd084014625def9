what-if is about the host of the agent, and ends with 2 when something would be lost:
  - |
    Without host1:
      1 service has no instance left: db.
      1 service goes on elsewhere: web (nas).
      Nothing can be written: 0 of 1 server answer, and 1 is needed.
      1 lock is held from there, and may be lost: jobs/a.
what-if ends with 0 for a host that can be spared, and with 1 for one that nobody knows:
  - |
    No host is called "hots1". Did you mean host1?
  - |
    No host is called "10.0.0.9". Did you mean nas?
what-if leaves standard output of maintenance as it is, and does without the list of an older agent:
  - "Error: the agent runs Consul or an older Rollcall release, which does not support this command; upgrade the agent"
