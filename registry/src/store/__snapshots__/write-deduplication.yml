writes that are sent twice are not applied when their sender has given them up, even if no copy came before:
  - error: its sender has given this write up
