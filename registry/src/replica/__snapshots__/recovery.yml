recovery from a lost majority lets one server go on alone with its log, and others join empty (snapshots after 5):
  - |-
    server b at 10.0.0.2:8300 goes on alone, as the cluster CLUSTER
    with everything this log holds: up to entry 12 of term 2, of which 2 may never have been acknowledged
    server a at 10.0.0.1:8300 is not part of it any more: empty its data directory before it starts again
    server c at 10.0.0.3:8300 is not part of it any more: empty its data directory before it starts again
    compare the last term, then the last entry, with the other servers that are left: recover from the one that has most
    whatever only the others had is lost
recovery from a lost majority lets one server go on alone with its log, and others join empty (snapshots after 1000):
  - |-
    server b at 10.0.0.2:8300 goes on alone, as the cluster CLUSTER
    with everything this log holds: up to entry 12 of term 2, of which 2 may never have been acknowledged
    server a at 10.0.0.1:8300 is not part of it any more: empty its data directory before it starts again
    server c at 10.0.0.3:8300 is not part of it any more: empty its data directory before it starts again
    compare the last term, then the last entry, with the other servers that are left: recover from the one that has most
    whatever only the others had is lost
recovery from a lost majority does not take a list that makes no configuration:
  - "Refused: this server, a, is not among those that go on: b"
  - 'Refused: expected every server to have an id of its own, received "a"'
  - 'Refused: expected every server to have an address of its own, received "10.0.0.1:8300"'
  - "Refused: expected a server that votes, and there is none"
  - 'BadRequest: expected an address as host:port, received "nonsense:port"'
recovery from a lost majority is refused where it makes no sense:
  - "Refused: there is no log of any cluster in this data directory, so there is nothing to recover from"
  - "Refused: this server (x) did not vote in the cluster, so its log may lack what was acknowledged"
  - "Refused: this server is the only one that votes already: it needs nobody else, start it"
