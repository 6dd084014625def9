what a mistyped command was meant to be is the one that other tools call so, or several:
  - - Unknown command "ls". Did you mean "registry services" or "registry kv get -keys"?
    - 'Usage: registry <command> [options] [arguments]; see "registry -help".'
what a mistyped flag was meant to be is part of the error message:
  - "flag provided but not defined: -statsu; did you mean -status?"
