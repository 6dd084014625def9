a line of the command line that begins with options gets a message that they follow the command:
  - |
    Unknown command "-http-addr=localhost". Put options after the command.
    Usage: registry <command> [options] [arguments]; see "registry -help".
a line of the command line services is a command, and as consul a group of commands:
  - code: 1
    output: |
      Unknown command "services web".
      Usage: consul services <subcommand> [options] [arguments]; see "consul services -help".
a line of the command line that lacks something is told how to call the command:
  - |
    Must specify at least one config file or directory
    Usage: registry validate [options] FILE_OR_DIRECTORY...; see "registry validate -help".
  - |
    -additional-name-constraint requires -name-constraint
    Usage: registry tls ca create [options]; see "registry tls ca create -help".
