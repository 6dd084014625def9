plainText says times as a browser does, if it is told what time it is:
  - It is silent for 4 minutes, and ended 4 minutes ago
