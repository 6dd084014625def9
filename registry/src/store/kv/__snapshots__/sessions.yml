sessions need a node and checks that are registered and not critical:
  - error: session 00000000-0000-4000-8000-000000000001 exists already
