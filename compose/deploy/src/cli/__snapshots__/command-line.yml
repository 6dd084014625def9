the plugin's command line shows its help:
  - |
    Usage:  docker rollcall COMMAND

    Run Compose projects across the hosts of a Rollcall cluster

    Commands:
      init        Set up a cluster on one or more hosts, and connect to it
      connect     Connect to a cluster through any of its hosts
      disconnect  Remove the saved settings and the context
      compose     Run Docker Compose on all hosts
      status      Show the projects, the sites, the effect of losing a host, and the backups
      ui          Open the web UI through the ssh connection
      plan        Show where each service would run, and what "up" would change
      history     List the revisions of a project
      rollback    Restore the images, settings and read-only files of a revision
      jobs        List and run scheduled jobs, and show their output
      prune       Delete old images, old data, and the backups of removed projects
      notify      Send the problems of the cluster to your phone or chat
      backup      Make, list and delete backups of the data of services
      restore     Restore the data of a project or a service, also if its host is gone
      failover    Let the standby of a project's data, or of a service, take over now
      protect     Prepare the standbys again, such as after a host has joined
      move        Move a service and its data to another host
      host        Add, remove, replace, reboot and upgrade hosts
      hosts       List the hosts, and show which are drained, abandoned or witnesses
      drain       Move stateless services off a host, and place nothing new there
      undrain     Place new containers on a drained host again
      abandon     Give up a host that has failed permanently, and its data
      readmit     Remove the old containers of an abandoned host, and use the host again
      forget      Give up the recorded hosts and data of services
      serve       Serve the context "rollcall" in the foreground
      version     Show the version

    Run "docker rollcall COMMAND --help" for more information on a command.
the plugin's command line exits with status 2 for "deploy":
  - |
    docker rollcall: unknown command "deploy". See "docker rollcall --help"
the plugin's command line exits with status 2 for "--fast plan":
  - |
    docker rollcall: unknown option "--fast". See "docker rollcall --help"
the plugin's command line exits with status 2 for "serve now":
  - |
    docker rollcall: serve takes no arguments. See "docker rollcall --help"
the plugin's command line exits with status 2 for "forget":
  - |
    docker rollcall: forget requires a project. See "docker rollcall --help"
the plugin's command line exits with status 2 for "connect a b":
  - |
    docker rollcall: connect takes one host, and learns the other hosts from it. See "docker rollcall --help"
the plugin's command line exits with status 2 for "connect a=-oProxyCommand=x":
  - |
    docker rollcall: expected [USER@]HOST, ssh://[USER@]HOST[:PORT], unix:///PATH or none, received "-oProxyCommand=x". See "docker rollcall --help"
the plugin's command line says how to connect, without a stack trace:
  - |
    docker rollcall: not connected to a cluster. Run "docker rollcall connect USER@HOST" with any of its hosts
