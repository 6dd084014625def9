repeated warnings are logged once and then counted, and the count is logged after a minute:
  - "warn network noise: 999 more within 60 s"
