operator levels names an agent that joined while the level rose, and knows less:
  - - The cluster is at data format level 2, the highest that its agents support.
    - "  host2 runs Rollcall 0.1.0, which supports only level 1. It receives no data until you upgrade it."
