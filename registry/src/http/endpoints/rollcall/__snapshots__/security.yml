hosts that want to join have to wait after a few wrong tokens, each address for itself:
  - 429 too many invalid join tokens from your address; try again in 10 seconds
