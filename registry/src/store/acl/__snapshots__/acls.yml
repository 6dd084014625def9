tokens, policies and roles names, ids and secrets are taken once, and nothing refers to what is not there:
  - error: 'Invalid Policy: A Policy with ID "00000000-0000-4000-a000-000000000001" already exists'
  - error: 'Invalid Role: A Role with ID "00000000-0000-4000-a000-000000000001" already exists'
tokens, policies and roles every change is an event of its own that says what was asked for, by which token, and no secret:
  - - PUT
    - PUT; new rules
    - PUT; policies ops
    - PUT; policies ops; roles ci
    - PUT; policies ops; roles ci
    - PUT; policies ops; roles ci
    - PUT; policies ops; roles ci
    - PUT; 1 token and 1 role had it
    - PUT
