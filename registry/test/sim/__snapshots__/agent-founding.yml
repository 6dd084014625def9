the first server of a new cluster waits a minute for servers that do not exist yet, logs the reason, and bootstraps:
  - "not bootstrapping yet: no response from 10.0.0.2:8301, 10.0.0.3:8301, where a cluster may already exist. This server will create a new cluster after 60 s without a response; to create it immediately, start the server without -join and -retry-join"
