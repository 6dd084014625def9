"three servers and one agent beside them registry reload, and a hang-up: the log says more from then on; what is wrong is said, and changes nothing":
  - "[WARN] agent: these changed options take effect only after a restart: dns"
