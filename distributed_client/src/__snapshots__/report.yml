the report tells a registry that is away from one that has no answer:
  - "The registry cannot be reached, trying again: connect ECONNREFUSED"
  - "The registry gives no answer: Unexpected response code: 500 (No cluster leader)"
