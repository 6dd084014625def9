problems for messages are those of the page, in plain text, without what checks say unless that is wanted:
  - id: dead/services/a%26b
    status: critical
    title: a&b is down
    detail: Its only instance, on host1, has been failing check "up" since 1970-01-01 00:00:00 UTC.
problems for messages are unknown without a leader, which is told by itself:
  - "1 of 3 servers is reachable, but a quorum requires 2. DNS names still resolve, but writes fail. Unreachable hosts: host2 and host3."
