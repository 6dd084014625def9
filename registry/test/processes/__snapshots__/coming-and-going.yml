joining at the start -retry-join goes on when nobody but itself is among those named yet:
  - "[INFO] agent: Join completed. Synced with 1 initial agents, only this one; asking on until another is there"
joining at the start a -join that fails ends a fresh agent, whatever there is to -retry-join:
  - "==> no agent of -join took this one in, and it knows no other: it ends; -retry-join goes on trying"
