operator levels says which agent to ask when the one asked is of the first release:
  - "Error: the agent that answered is of release 0.1.0, which does not tell levels: ask an upgraded one, which -http-addr or CONSUL_HTTP_ADDR names"
  - "Error: the agent that answered is of release 0.1.0, which does not tell levels: ask an upgraded one, which -http-addr or CONSUL_HTTP_ADDR names"
operator levels names an agent that joined while the level rose, and knows less:
  - - The cluster is at level 2, the highest that its agents know.
    - "  host2 runs Rollcall 0.1.0, which knows level 1, and gets no data: upgrade it"
