transactions that write must not read more than an answer can carry:
  - "results of a transaction that writes must not exceed 2097152 characters: read before, or apart"
