access rotate revokes the laptops' tokens, and lists the tokens that stay:
  - |-
    Plan:
      1. Give all agents a new certificate authority, a new gossip key and new tokens
      2. Give Rollcall's programs on each host their new tokens
      3. Replace the keys of the mirrors and of the receivers of backups
      4. Show a new management token, and then revoke the former token and all laptops' tokens
      5. Retire the old certificate authority, gossip key and tokens

    After the first rotation, the hosts cannot be rolled back to the previous release.
    Your sites stay up, and no container is restarted. Every host must be running.
    While its keys are replaced, a standby cannot take over until it has received the next round.

    [1/5] Give all agents a new certificate authority, a new gossip key and new tokens
    [2/5] Give Rollcall's programs on each host their new tokens
    [3/5] Replace the keys of the mirrors and of the receivers of backups
    [4/5] Show a new management token, and then revoke the former token and all laptops' tokens

    Save this token outside the cluster. It replaces the former token.
      Management token: secret-of-token-7

    [5/5] Retire the old certificate authority, gossip key and tokens

    Replaced the secrets that Rollcall has made.

    On every other laptop, run "docker rollcall connect".
    Replace these secrets yourself, because a host or its administrator could read them too:
      - Your own tokens: "Prometheus". Use "registry acl token" on a host.
      - The read-only tokens of bob: run "docker rollcall access revoke NAME", and add the colleague again.
      - Your copies of the CA's certificate, with which clients verify port 8501.
      - The keys of S3 and other backup targets: add each target again with new credentials.
      - The backup password: run "docker rollcall backup password --replace".
      - Your applications' secrets, your providers' API tokens, and the URLs for alerts.
      - After a person has left, Traefik's token, which reads the catalog. That restarts Traefik; see docs/guides/team.md.
