joining at the start -retry-join goes on when nobody but itself is among those named yet:
  - "[INFO] agent: Join completed. Synced with 1 initial agents, but found only this agent; still looking for other agents"
joining at the start a -join that fails ends a fresh agent, whatever there is to -retry-join:
  - "==> Exiting: could not join any -join address, and no other members are known. Use -retry-join to keep trying"
