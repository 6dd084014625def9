a state that takes the place of another changes nothing when a part is missing, another one has begun, or it was dropped:
  - another restore has begun since, or this one was given up
a state that takes the place of another is refused, with a reason, when it could not have been written:
  - Missing node registration (in a row of session.create)
  - key "a" is held by session 00000000-0000-4000-8000-000000000000, which is not there
  - "failed inserting node: object missing primary index (in a row of catalog.register)"
