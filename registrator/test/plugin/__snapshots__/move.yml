an unfinished move keeps every other command from changing the project:
  - "Refusal: the move of db from host2 to host3 is unfinished. The data is on host2, where the service may be stopped. When both hosts are reachable, run `docker rollcall move web-shop_2 db host3`. If one of them is gone for good, run `docker rollcall abandon HOST` first."
