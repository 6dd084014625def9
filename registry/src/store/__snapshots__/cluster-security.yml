the protection of a cluster begins once, and never goes back:
  - error: this cluster has no certificate authority yet
  - error: this cluster has a certificate authority already
