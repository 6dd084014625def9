a cluster that is connected to another datacenter is not protected by one word, and hears why:
  - |
    Error: Unexpected response code: 500 (this cluster is connected to the datacenter dc2, and only a single one can be protected this way: docs/security.md says what to do)
a cluster that protects itself goes from open to protected without a failed request, by one word:
  - All is done already.
