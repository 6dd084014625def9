/** The plugin's commands, with their usage lines and the text of their help. */

export const summary = 'Run Compose projects across the hosts of a Rollcall cluster'

/** What `[OPTIONS]` stands for in a usage line. */
export const setupOptions = `[--yes] [--dry-run] [--https EMAIL] [--with PROGRAM] [--floating-ip ADDRESS] [--entry-hook FILE] [--hook-settings FILE]
  [--load-balancer] [--dns-challenge PROVIDER] [--dns-credentials FILE] [--switch-over] [--subnet NETWORK] [--archive FILE] [--token-file FILE]
  [--identity FILE]`

const setupOptionsHelp = `  --https EMAIL             Run Traefik with certificates from Let's Encrypt, whose terms you accept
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
  -y, --yes                 Do not ask for confirmation`

const witnessOptionHelp = `  --witness [NAME=]USER@HOST
                            Add this host as a third vote for two servers. It runs none of your containers`

/** `completion.ts` reads the options and operands from the usage line, and so does the parser of `init` and `host`. */
export type HelpPage = readonly [usage: string, summary: string, ...paragraphs: string[]]

const hostList: HelpPage = [
  '',
  'List the hosts, and show which are drained, abandoned or witnesses',
  '"docker rollcall host ls" and "docker rollcall hosts" are the same command.',
]

export const commands = {
  init: [
    '[OPTIONS] [--tunnel] [--allow-from CIDR] [--traefik-options FLAGS] [--witness HOST] [NAME=]USER@HOST...',
    'Set up a cluster on one or more hosts, and connect to it',
    `Needs only SSH access to each host, as root or with sudo. Shows its plan, and asks for confirmation.
Run the command again to continue after an interruption, or to change the options.`,
    `Options:
  --tunnel                  Run the cluster inside WireGuard, so that hosts behind NAT can take part
  --allow-from CIDR[,CIDR...]
                            Let these public addresses use the API and the web UI. "none" clears the list
  --traefik-options FLAGS   Pass these options to Traefik, such as "--accesslog=true". "" removes them
${witnessOptionHelp}
${setupOptionsHelp}`,
  ],
  connect: [
    '[--no-context] [--identity FILE] [[USER@]HOST] [NAME=URL...]',
    'Connect to a cluster through any of its hosts',
    `Logs in to every host with ssh, saves the settings, and creates the context "rollcall".
Without a host, checks the saved cluster again, or connects to the cluster of this host.
NAME=URL sets how to reach a member: [USER@]HOST, ssh://[USER@]HOST[:PORT], unix:///PATH,
or none if the member has no Docker.`,
    `Options:
  -i, --identity FILE   Log in with this SSH key file, also in later commands. "" forgets the saved files
  --no-context          Do not create the context`,
  ],
  disconnect: ['', 'Remove the saved settings and the context'],
  access: ['COMMAND', 'List, grant and revoke access to the cluster, and replace its secrets'],
  compose: ['ARGS...', 'Run Docker Compose on all hosts'],
  status: [
    '[--format json] [PROJECT]',
    'Show the projects, the sites, the effect of losing a host, and the backups',
    'Exits with status 3 if a problem needs attention, and with status 1 if the status cannot be read.',
  ],
  ui: [
    '[--no-open] [--port PORT]',
    'Open the web UI through the ssh connection',
    `Options:
  --no-open      Print the URL, but do not start a browser
  --port PORT    Listen on this port of 127.0.0.1. Default: any free port`,
    `The pages have the permissions of your saved token. For logs, your ssh access applies instead.
The URL works until you press Ctrl-C.`,
  ],
  plan: [
    '[--format json] [COMPOSE OPTIONS] [SERVICE...]',
    'Show where each service would run, and what "up" would change',
  ],
  history: ['PROJECT', 'List the revisions of a project'],
  rollback: [
    '[--yes] [--with-data] [--at TIME] PROJECT [REVISION]',
    'Restore the images, settings and read-only files of a revision',
    `Options:
  --with-data    Also restore the last backup from before the update, which undoes a migration.
                 Keeps the present data under another name
  --at TIME      With --with-data, use the newest backup up to this time instead
  -y, --yes      Do not ask for confirmation`,
    `Without a revision, undoes the last deployment. Does not need the project's directory.
Changes data only with --with-data, and never repeats a migration.`,
  ],
  jobs: [
    '[COMMAND] [PROJECT]',
    'List and run scheduled jobs, and show their output',
    'To schedule a service, add a label such as rollcall.schedule: "30 3 * * *", and run "docker rollcall compose up -d".',
  ],
  prune: [
    '[--yes] [--allow-data-loss] [--dry-run] [--images] [--redundant] [PROJECT]',
    'Delete old images, old data, and the backups of removed projects',
    `Options:
  --allow-data-loss    With --yes, also delete data that may be the only copy
  --dry-run            Only list what would be deleted
  --images             Delete only images
  --redundant          Delete only old data that a move or handover has copied completely
  -y, --yes            Do not ask for confirmation, and keep data that may be the only copy`,
    'Old data is what a move, a restore or a takeover has set aside. Never deletes an image that Rollcall did not bring.',
  ],
  notify: [
    '[--format FORMAT] [--heartbeat URL] [URL]',
    'Send the problems of the cluster to your phone or chat',
    `Options:
  --format FORMAT    ntfy, slack or json. Default: chosen by the URL
  --heartbeat URL    Call a monitoring service every minute while there is no critical problem`,
    `Sends a test, and then configures all hosts. In place of a URL, "-" reads a line from standard input, and
"off" removes the URL. Without arguments, shows the settings, and copies them to hosts that lack them.`,
  ],
  backup: [
    'COMMAND',
    'Make, list, test and delete backups of the data of services',
    `To turn backups on, add "x-rollcall: {backup: 1h}" to the project's Compose file, and run
"docker rollcall compose up -d". A project with "x-rollcall: {failover: true}" has backups already.`,
  ],
  restore: [
    '[--yes] [--at TIME] [--host HOST] [--path PATH] [--to DIRECTORY] PROJECT [SERVICE]',
    'Restore the data of a project or a service, also if its host is gone',
    `Options:
  --at TIME         Use the newest backup up to this time: 2030-01-02T03:04:05Z, a local
                    "2030-01-02 03:04", or an age such as 2h. Default: the newest backup
  --host HOST       Run the services on this host. Default: their present host, if that is reachable
  --path PATH       Only fetch this file or directory to this machine. Name it as the container sees it
  --to DIRECTORY    Only fetch the files of one service into a new directory on this machine.
                    With --path, the destination as in "docker cp". Default: the current directory
  -y, --yes         Do not ask for confirmation`,
    `Keeps the present data under another name. If the command is interrupted, run it again.
In the project's directory, builds an image that no host has.`,
  ],
  clone: [
    '[--yes] [--at TIME] [--set-aside] [--host HOST] [--publish SERVICE:PORT] [--replace] [--end-isolation] PROJECT NAME [SERVICE...]',
    'Start a backup as a new, isolated project',
    `Options:
  --at TIME                 Use the newest backup up to this time, as in "restore". Default: make a backup first
  --set-aside               Use a copy of the data that a takeover or a restore has set aside
  --host HOST               Run the clone on this host. Default: a host with room
  --publish SERVICE:PORT    Forward a port to this machine until you press Ctrl-C, also of an existing clone
  --replace                 Refresh the data of a project that began as a clone, and set its present data aside
  --end-isolation           Let "compose up" deploy the clone as an ordinary project. Takes only NAME
  -y, --yes                 With --replace or --end-isolation, do not ask for confirmation`,
    `The services of a clone reach only each other. Name services to start only those and their dependencies.
To delete a clone, run "docker rollcall compose -p NAME down -v".`,
  ],
  failover: [
    '[--yes] [--from HOST] [--to HOST] PROJECT [SERVICE]',
    "Let the standby of a project's data, or of a service, take over now",
    `Options:
  --from HOST    Instead of one project, take over all projects of this lost host at once
  --to HOST      Hand the whole project, or the service, over to this host instead of its standby
  -y, --yes      Do not ask for confirmation`,
    `While the service's host is running, no data is lost. That host then becomes the standby.
To give a project standbys, add "x-rollcall: {failover: true}" to its Compose file, and run "docker rollcall compose up -d".`,
  ],
  protect: [
    '[--accept-data] [PROJECT]',
    'Prepare the standbys again, such as after a host has joined',
    `Options:
  --accept-data    Instead, accept a volume or directory of the project that was replaced without
                   a command. Its present content then overwrites the standby's mirror`,
    'Needs no Compose file, and changes no container. Exits with status 1 if a standby is missing.',
  ],
  move: ['[--yes] PROJECT SERVICE HOST', 'Move a service and its data to another host'],
  host: ['COMMAND', 'List, add, remove, replace, reboot and upgrade hosts'],
  hosts: hostList,
  drain: [
    'HOST',
    'Move stateless services off a host, and place nothing new there',
    `With failover in x-rollcall, the services with data stop, and then start on their standby.
Lists what has to stay, and how to move it. If the command is interrupted, run it again.
Exits with status 0 if nothing is left on the host, 3 if something stays, and 1 after a failure.`,
  ],
  undrain: ['HOST', 'Place new containers on a drained host again'],
  abandon: [
    '[--yes] [--restore] HOST',
    'Give up a host that has failed permanently, and its data',
    `Names the data that was on the host, and asks for confirmation. Then offers to restore that data
from its backups and to recreate the containers on other hosts; --restore accepts the offer.
Otherwise, "compose up" starts the services with empty data. If the host returns, it is kept out
until you readmit it. With --restore, a standby first takes over if its mirror is newer than the backups.`,
  ],
  readmit: ['[--yes] HOST', 'Remove the old containers of an abandoned host, and use the host again'],
  forget: ['PROJECT [SERVICE...]', 'Give up the recorded hosts and data of services'],
  serve: ['', 'Serve the context "rollcall" in the foreground'],
  version: ['', 'Show the version'],
} satisfies Record<string, HelpPage>

export type Command = keyof typeof commands

const pagesOf = (pages: Record<string, HelpPage>): ReadonlyMap<string, HelpPage> => new Map(Object.entries(pages))

const backupCommands = pagesOf({
  now: [
    'PROJECT [SERVICE...]',
    'Make a backup now',
    'Exits with status 1 unless every target has received the backup.',
  ],
  ls: [
    '[PROJECT] [SERVICE...]',
    "Show the reach, size and growth of each project's backups",
    'Includes the projects that only a further target has. With a project, lists its backups, and where they are stored.',
  ],
  rm: [
    '[--at TIME] [--before TIME] [--after TIME] [--from HOST] [--dry-run] [--yes] [--allow-data-loss] PROJECT [SERVICE...]',
    'Delete chosen backups, also on a full disk',
    `Options:
  --at TIME            The backup with exactly this time in "backup ls"
  --before TIME        The backups from before this time, or older than an age such as 14d or 6mo
  --after TIME         The backups that have arrived on a host after this time
  --from HOST          Only the copies on this host. Also takes the URL of a target
  --dry-run            Only list what would be deleted
  -y, --yes            Do not ask for confirmation
  --allow-data-loss    With --yes, also delete the last backup of a service`,
    'Without --from, deletes the backups from every host, and from every further target that allows deletions.',
  ],
  test: [
    '[--from URL] [--host HOST] PROJECT',
    'Start the newest backup as a clone, check its services, and delete the clone',
    `Options:
  --from URL     Test the backup at this further target. Default: the backup on the hosts
  --host HOST    Run the clone on this host. Default: a host with room`,
    `Waits for the health checks, and runs the command in each service's label rollcall.backup.test.
Records the result for "status", and exits with status 1 if the test fails.`,
  ],
  password: [
    '[--all] [--replace] [--yes]',
    'Show the password, which a restore without this cluster needs',
    `Options:
  --all        Also show the passwords of earlier backups at further targets
  --replace    Show a new password, and begin new repositories with that password
  -y, --yes    With --replace, do not ask for confirmation`,
    'The earlier backups stay restorable. To continue an interrupted replacement, run the command again.',
  ],
  target: [
    '[--remove] [--read-only] [--append-only] [--interval DURATION] [--identity FILE] [URL]',
    'Also send all backups to S3 or SFTP, or list these further targets',
    `URLs:
  s3:HOST/BUCKET         Reads AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_DEFAULT_REGION
  sftp:USER@HOST:/PATH   Needs --identity`,
    `Options:
  --identity FILE        Log in to the SFTP server with this private key
  --append-only          Never delete backups at this target, whose credentials lack that right
  --interval DURATION    Send backups to this target less often than to the other host, such as 1d
  --read-only            Only restore from the target, such as in a recovery drill
  --remove               Stop sending backups to the target. Deletes no backup`,
    'Without a URL, lists the targets.',
  ],
})

export const jobCommands = pagesOf({
  ls: ['[PROJECT]', 'List the last and next run of each job. This is the default'],
  run: ['PROJECT SERVICE', 'Run a job now, and wait', 'Exits with status 1 if the run fails.'],
  logs: ['PROJECT SERVICE [RUN]', 'Show the output of the last ten runs, or of one run'],
})

export const hostCommands = pagesOf({
  ls: hostList,
  add: [
    '[OPTIONS] [--witness HOST] [NAME=]USER@HOST...',
    'Add hosts to the cluster',
    `Needs SSH access to each new host, as root or with sudo, and the management token.
Existing containers stay where they are.`,
    `Options:
${witnessOptionHelp}
${setupOptionsHelp}`,
  ],
  remove: [
    '[--yes] [--dry-run] [--purge] [--recover] [--token-file FILE] HOST',
    'Move the services, data and backups off a host, and uninstall Rollcall',
    `Deletes the cluster's secrets from the host, and keeps your data there.
If the host is lost, restores its backups on other hosts instead, which needs the management token.`,
    `Options:
  --purge              Also delete Rollcall's images and settings
  --recover            Continue after the loss of one of two hosts
  --token-file FILE    Read the management token from this file, or from standard input with "-"
  --dry-run            Only show the plan
  -y, --yes            Do not ask for confirmation`,
  ],
  replace: [
    '[OPTIONS] [--purge] [--recover] HOST [NAME=]USER@NEW',
    'Replace a running or lost host with a new host',
    `Combines "host add" and "host remove", and needs the management token.
Exits with status 3 if the services would not survive the loss of any host afterwards.`,
    `Options:
  --purge                   Also delete Rollcall's images and settings on the old host
  --recover                 Continue after the loss of one of two hosts
${setupOptionsHelp}`,
  ],
  reboot: [
    '[--yes] [--dry-run] [--all] [--timeout SECONDS] [HOST...]',
    'Reboot hosts in turn, and stop at a host that does not return',
    'Hands the projects with failover over to their standbys first, and hands them back afterwards.',
    `Options:
  --all                Reboot all hosts
  --timeout SECONDS    Wait this long for each host. Default: 600
  --dry-run            Only show the plan
  -y, --yes            Do not ask for confirmation`,
  ],
  'set-address': [
    '[--yes] [--dry-run] [--login TARGET] [--identity FILE] HOST ADDRESS',
    "Change a host's address in the cluster",
    `The host must have the address already. In a cluster with --tunnel, changes the host's public address.
Also changes the firewalls and the settings of the other hosts.`,
    `Options:
  --login [USER@]HOST    Log in to the host at this new address, also in later commands
  -i, --identity FILE    Log in with this SSH key file, also in later commands
  --dry-run              Only show the plan
  -y, --yes              Do not ask for confirmation`,
  ],
  upgrade: [
    '[--yes] [--dry-run] [--archive FILE] [--identity FILE] [HOST...]',
    'Upgrade the hosts to the release of this plugin',
    'Without a host, upgrades all hosts. If the plugin cannot connect to an old cluster, name each host as USER@HOST.',
    `Options:
  --archive FILE         Install rollcall-docker-VERSION.tar, for hosts without internet access
  -i, --identity FILE    Log in with this SSH key file, also in later commands
  --dry-run              Only show the plan
  -y, --yes              Do not ask for confirmation`,
  ],
})

export const accessCommands = pagesOf({
  ls: [
    '[--format json]',
    'List the laptops and the read-only colleagues',
    `Options:
  --format json    Print JSON instead of a table`,
  ],
  add: [
    '[--read-only] NAME',
    'Give a colleague the status and the web UI, without SSH access',
    `Options:
  --read-only    Print a token that reads no secret and changes nothing. Required`,
    `For a colleague who deploys, grant SSH access to the hosts instead.
"docker rollcall connect" then gives the colleague's laptop its own token.`,
  ],
  revoke: [
    'NAME',
    'End the access of a laptop or of a read-only colleague',
    'Whoever has SSH access to a host can get a new token, so end that access too.',
  ],
  rotate: [
    '[--yes] [--dry-run] [--token-file FILE]',
    'Replace the secrets that Rollcall has made',
    `Replaces the certificate authority, the gossip key, the management token, the tokens of the hosts and laptops,
and the keys of mirrors and receivers. Sites stay up. If the command is interrupted, run it again.`,
    `Options:
  --token-file FILE    Read the management token from this file, or from standard input with "-"
  --dry-run            Only show the plan
  -y, --yes            Do not ask for confirmation`,
  ],
})

export const subcommands: ReadonlyMap<string, ReadonlyMap<string, HelpPage>> = new Map([
  ['access', accessCommands],
  ['backup', backupCommands],
  ['host', hostCommands],
  ['jobs', jobCommands],
])
