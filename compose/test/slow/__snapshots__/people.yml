the people of a secured cluster revokes one laptop, which is told to connect again:
  - |-
    Revoked the token of <name>.
    SSH access gives a new token. To keep a person out, also remove their SSH key from every host.
    A user with SSH access could read all secrets of the cluster. To replace the secrets, run "docker rollcall access rotate".
  - 'PluginError: the cluster refuses the token of this machine, which was revoked, has expired, or has ended with a rotation. To get a new token, run "docker rollcall connect"'
the people of a secured cluster a read-only colleague sees the status over HTTPS with the printed steps:
  - |-
    bob can now see the status and the web UI. The token is not shown again.

    Token: <id>

    Certificate of the cluster's CA:
    <certificate>

    <host> is a private address, so the colleague must be in that network, such as through your VPN.
    Alternatively, run "registry network add-device NAME" on a host, which prints another address for the web UI.
    Such a device also reaches your containers in the private network.

    Send the token and the certificate over a private channel. The colleague then:
      1. Saves the certificate as ca.pem, and lets the browser trust that CA.
      2. Opens https://<host>:8501/ui/, and signs in with the token.
      3. For the status in a terminal, installs Rollcall's npm package, sets CONSUL_HTTP_TOKEN to the token, and runs:
         registry status -http-addr=https://<host>:8501 -ca-file=ca.pem
the people of a secured cluster a read-only colleague gets the token only once, and loses it with revoke:
  - |-
    Revoked the token of bob.
    If the colleague has SSH access, a device in the private network or an allowed address, end that too.
