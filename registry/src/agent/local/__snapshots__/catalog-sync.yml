anti-entropy writes nothing while a live agent has the same name or id:
  - node name host1 is reserved by node 11111111-1111-4111-8111-111111111111 (10.0.0.1); start this agent with a different -node name
  - node ID 11111111-1111-4111-8111-111111111111 is in use by the running node host1 (10.0.0.1); if you renamed this agent, wait until the old name is marked as failed; if you copied the data directory, set a different -node-id
"the catalog while an agent restarts says why the catalog changes: what the client said, or what the comparison found":
  - - "service-deregistered: container web exited"
    - "service-deregistered: not registered with its agent"
    - "service-registered: still registered with its agent"
    - "service-registered: "
    - "service-deregistered: by mistake"
    - "service-changed: container web started again; new port 81"
    - "service-registered: container web started"
