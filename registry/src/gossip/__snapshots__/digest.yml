the periodic state exchange without an answer causes a warning, and an unrequested digest is ignored:
  - - "state exchange with b.example:8301 failed: no response within 10 s"
