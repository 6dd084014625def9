attributes from labels for Prometheus are missed with a reason:
  - - "its labels for Prometheus have no effect: other hosts reach no tcp port 9100 of this container; publish it"
    - "its labels for Prometheus have no effect, for it has no port that other hosts reach: publish one, or use the private network"
