the command secure says that Consul lacks the command:
  - |
    Error: the agent does not support this command, probably because it runs Consul
the command secure requires no tokens in a cluster that has none, which would lock out this command, too:
  - |
    Error: -require-tokens would lock out every client, because no tokens exist yet. Run "registry secure" first, or scripts/join.sh --secure on Docker hosts
the command secure names the clients without a token that are Rollcall's own, as this command is:
  - - "  ::1  via a  2 requests  Rollcall's own registrator"
    - '  ::1  via a  2 requests  the "registry" command'
    - "  ::1  via a  2 requests  curl/8"
    - "  ::1  via a  2 requests  unknown application"
    - Run scripts/join.sh --secure to give Rollcall's own containers their tokens. They remain in this list for another ten minutes.
