a line of the command line that begins with options gets a message that they follow the command:
  - |
    There is no command "-http-addr=localhost". Options stand behind the command.
    Usage: registry <command> [options] [arguments]; "registry -help" lists them.
a line of the command line services is a command, and as consul a group of commands:
  - code: 1
    output: |
      There is no command "services web".
      Usage: consul services <subcommand> [options] [arguments]; "consul services -help" lists them.
a line of the command line that lacks something is told how to call the command:
  - |
    Must specify at least one config file or directory
    Usage: registry validate [options] FILE_OR_FOLDER...; "registry validate -help" says more.
  - |
    -additional-name-constraint needs -name-constraint
    Usage: registry tls ca create [options]; "registry tls ca create -help" says more.
