hosts that want to join have to wait after a few wrong tokens, each address for itself:
  - 429 too many join tokens from your address were wrong; try again in 10 seconds
