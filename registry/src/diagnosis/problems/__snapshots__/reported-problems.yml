problems for messages are those of the page, in plain text, without what checks say unless that is wanted:
  - id: dead/services/a%26b
    status: critical
    title: a&b does not answer
    detail: Its only instance, on host1, has failed its check "up" since 1970-01-01 00:00:00 UTC.
problems for messages are unknown without a leader, which is told by itself:
  - "1 of 3 servers answers, and 2 are needed. Names still resolve; nothing can be written. Not heard from: host2 and host3."
