an agent that runs and reaches no server has its instances out of DNS after a minute, also when it or the leader starts again, until it writes again:
  - - "c1 runs, but cannot write to the catalog: The agent cannot reach a server that has a leader. DNS leaves out its 1 instance."
