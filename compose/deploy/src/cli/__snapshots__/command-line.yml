the plugin's command line shows its help:
  - |
    Usage:  docker rollcall COMMAND

    Run Compose projects across the hosts of a Rollcall cluster

    Set up:
      init        Set up a cluster on one or more hosts, and connect to it
      connect     Connect to a cluster through any of its hosts
      disconnect  Remove the saved settings and the context
      access      List, grant and revoke access to the cluster, and replace its secrets

    Deploy:
      compose     Run Docker Compose on all hosts
      plan        Show where each service would run, and what "up" would change
      history     List the revisions of a project
      rollback    Restore the images, settings and read-only files of a revision
      jobs        List and run scheduled jobs, and show their output

    Monitor:
      status      Show the projects, the sites, the effect of losing a host, and the backups
      ui          Open the web UI through the ssh connection
      notify      Send the problems of the cluster to your phone or chat

    Back up and fail over:
      backup      Make, list, test and delete backups of the data of services
      restore     Restore the data of a project or a service, also if its host is gone
      clone       Start a backup as a new, isolated project
      failover    Let the standby of a project's data, or of a service, take over now
      protect     Prepare the standbys again, such as after a host has joined

    Maintain the hosts:
      host        List, add, remove, replace, reboot and upgrade hosts
      drain       Move stateless services off a host, and place nothing new there
      undrain     Place new containers on a drained host again
      move        Move a service and its data to another host
      prune       Delete old images, old data, and the backups of removed projects

    Give up lost hosts and data:
      abandon     Give up a host that has failed permanently, and its data
      readmit     Remove the old containers of an abandoned host, and use the host again
      forget      Give up the recorded hosts and data of services

    Other:
      serve       Serve the context "rollcall" in the foreground
      version     Show the version

    Run "docker rollcall COMMAND --help" for more information on a command.
the plugin's command line shows the help for "backup --help":
  - |
    Usage:  docker rollcall backup COMMAND

    Make, list, test and delete backups of the data of services

    Commands:
      now         Make a backup now
      ls          Show the reach, size and growth of each project's backups
      rm          Delete chosen backups, also on a full disk
      test        Start the newest backup as a clone, check its services, and delete the clone
      password    Show the password, which a restore without this cluster needs
      target      Also send all backups to S3 or SFTP, or list these further targets

    To turn backups on, add "x-rollcall: {backup: 1h}" to the project's Compose file, and run
    "docker rollcall compose up -d". A project with "x-rollcall: {failover: true}" has backups already.

    Run "docker rollcall backup COMMAND --help" for more information on a command.
the plugin's command line shows the help for "host --help":
  - |
    Usage:  docker rollcall host COMMAND

    List, add, remove, replace, reboot and upgrade hosts

    Commands:
      ls          List the hosts, and show which are drained, abandoned or witnesses
      add         Add hosts to the cluster
      remove      Move the services, data and backups off a host, and uninstall Rollcall
      replace     Replace a running or lost host with a new host
      reboot      Reboot hosts in turn, and stop at a host that does not return
      set-address Change a host's address in the cluster
      upgrade     Upgrade the hosts to the release of this plugin

    Run "docker rollcall host COMMAND --help" for more information on a command.
the plugin's command line shows the help for "host add --help":
  - |
    Usage:  docker rollcall host add [OPTIONS] [--witness HOST] [NAME=]USER@HOST...

    Add hosts to the cluster

    Needs SSH access to each new host, as root or with sudo, and the management token.
    Existing containers stay where they are.

    Options:
      --witness [NAME=]USER@HOST
                                Add this host as a third vote for two servers. It runs none of your containers
      --https EMAIL             Run Traefik with certificates from Let's Encrypt, whose terms you accept
      --with traefik            Run Traefik without certificates
      --floating-ip ADDRESS     Run Traefik on up to three hosts, which share this unused address
      --entry-hook HOOK         Instead, move the address with "hetzner", "cloudflare" or your own script
      --hook-settings FILE      Pass the NAME=VALUE lines of this file to the hook
      --load-balancer           Run Traefik on up to three hosts, for a load balancer of your own
      --dns-challenge PROVIDER  Get certificates with DNS challenges, through this provider of Traefik
      --dns-credentials FILE    Pass the NAME=VALUE lines of this file to that provider
      --switch-over             As the last step, stop whatever uses ports 80 and 443, and start Traefik
      --subnet NETWORK          Connect the hosts through their addresses in this network, such as
                                10.0.0.0/24. Default: the addresses at which you log in
      --archive FILE            Install rollcall-docker-VERSION.tar, for hosts without internet access
      --token-file FILE         Read the management token from this file, or from standard input with "-"
      -i, --identity FILE       Log in with this SSH key file, also in later commands
      --dry-run                 Only show the plan
      -y, --yes                 Do not ask for confirmation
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
the plugin's command line exits with status 2 for "host init":
  - |
    docker rollcall: host requires ls, add, remove, replace, reboot, set-address or upgrade, and received "init". See "docker rollcall --help"
the plugin's command line exits with status 2 for "host ls host1":
  - |
    docker rollcall: host ls takes no arguments. See "docker rollcall --help"
the plugin's command line exits with status 2 for "access":
  - |
    docker rollcall: access requires ls, add, revoke or rotate. See "docker rollcall --help"
the plugin's command line exits with status 2 for "access add bob":
  - |
    docker rollcall: access add requires --read-only. To let a colleague deploy, grant SSH access to the hosts, and have the colleague run "docker rollcall connect". See "docker rollcall --help"
the plugin's command line exits with status 2 for "access add --read-only a/b":
  - |
    docker rollcall: the name is "a/b"; expected up to 128 letters, digits and the characters _ . @ + -, starting with a letter or digit. See "docker rollcall --help"
the plugin's command line exits with status 2 for "access revoke":
  - |
    docker rollcall: access revoke requires one name. See "docker rollcall --help"
the plugin's command line exits with status 2 for "access ls --format yaml":
  - |
    docker rollcall: --format is "yaml"; expected table or json. See "docker rollcall --help"
the plugin's command line says how to connect, without a stack trace:
  - |
    docker rollcall: not connected to a cluster. Run "docker rollcall connect USER@HOST" with any of its hosts
