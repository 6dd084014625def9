an agent that runs and reaches no server has its instances out of DNS after a minute, also when it or the leader starts again, until it writes again:
  - - "c1 is running, but cannot write to the catalog: The agent cannot reach a server that has a leader. Its only instance is excluded from DNS."
