anti-entropy writes nothing while a live agent has the same name or id:
  - node name host1 is reserved by node 11111111-1111-4111-8111-111111111111 (10.0.0.1); start this agent with another -node
  - "node id 11111111-1111-4111-8111-111111111111 is that of node host1 (10.0.0.1), which lives: a renamed agent waits until its old name has failed; a copied data directory needs another -node-id"
the catalog while an agent restarts says once what waits for a higher level, and writes it then:
  - - Ports, SocketPath and Locality of services reach the catalog and DNS at level 7; "registry operator levels" says when that is
"the catalog while an agent restarts says why the catalog changes: what the client said, or what the comparison found":
  - - "service-deregistered: container web exited"
    - "service-deregistered: its agent does not have it"
    - "service-registered: its agent still has it"
    - "service-registered: "
    - "service-deregistered: by mistake"
    - "service-changed: container web started again; new port 81"
    - "service-registered: container web started"
