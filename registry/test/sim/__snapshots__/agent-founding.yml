the first server of a new cluster waits a minute for servers that do not exist yet, logs the reason, and bootstraps:
  - "not bootstrapping yet: this server was told of 10.0.0.2:8301, 10.0.0.3:8301, where nobody answers and a cluster may be. It begins one alone after 60 s of silence; to begin at once, start it without -join and -retry-join"
