a cluster that is connected to another datacenter is not protected by one word, and hears why:
  - |
    Error: Unexpected response code: 500 (cannot secure this cluster automatically, because it is connected to datacenter dc2; see docs/guides/security.md)
a cluster that protects itself goes from open to protected without a failed request, by one word:
  - The cluster is already secured and requires tokens.
