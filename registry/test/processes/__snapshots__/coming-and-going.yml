joining at the start -retry-join goes on when nobody but itself is among those named yet:
  - "[INFO] agent: Join completed. Synced with 1 initial agents, only this one; asking on until another is there"
