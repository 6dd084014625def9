the command secure says what to do when an agent is of an older release:
  - |
    Error: this agent, or the server that answers for it, runs an older release: upgrade all agents first
the command secure requires no tokens in a cluster that has none, which would lock out this command, too:
  - |
    Error: -require-tokens: nobody has a token yet, so all would be locked out. Run "registry secure" first; on Docker hosts, scripts/join.sh --secure
the command secure names the clients without a token that are Rollcall's own, as this command is:
  - - "  ::1  at a  2 requests  Rollcall's own registrator"
    - '  ::1  at a  2 requests  the command "registry"'
    - "  ::1  at a  2 requests  curl/8"
    - "  ::1  at a  2 requests  unknown program"
    - scripts/join.sh --secure gives Rollcall's own programs their tokens. They stay in this list for ten minutes more.
