"three servers and one agent beside them registry reload, and a hang-up: the log says more from then on; what is wrong is said, and changes nothing":
  - "[WARN] agent: these options have changed and count at the next start only: dns"
