/** Debian's sshd inside host2 and host3, with keys that are made here, and an `ssh` for host1 that knows these keys and no others. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { addresses, type HostName, type Hosts } from './hosts.ts'

/**
 * Each login is a line "Accepted publickey" in FOLDER/HOST.log.
 * @param path PATH of the commands that a host runs for ssh
 * @returns the folder that has to be first in PATH on host1
 */
export function startSshServers(hosts: Hosts, folder: string, path: (host: string) => string = () => '$PATH'): string {
  writeSshFiles(hosts, folder, { host2: addresses.host2, host3: addresses.host3 })
  for (const host of ['host2', 'host3'] as const) startSshServer(hosts, folder, host, path(host))
  return `${folder}/bin`
}

/** Writes the keys, and FOLDER/bin/ssh with its configuration. @param aliases the address of each name that ssh knows */
export function writeSshFiles(hosts: Hosts, folder: string, aliases: Record<string, string>): void {
  hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes sshd:openssh-server ssh:openssh-client'])
  mkdirSync(`${folder}/bin`, { recursive: true })
  for (const key of ['user', 'host'])
    hosts.must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', `${folder}/${key}`])
  hosts.must(['bash', '-c', 'echo "* $(cat "$0/host.pub")" >"$0/known"', folder])
  const entries = Object.entries(aliases).map(([name, address]) => `Host ${name}\n  HostName ${address}\n`)
  writeFileSync(
    `${folder}/config`,
    `${entries.join('')}Host *
  IdentityFile ${folder}/user\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile ${folder}/known\n  BatchMode yes\n`,
  )
  writeFileSync(`${folder}/bin/ssh`, `#!/bin/sh\nexec /usr/bin/ssh -F ${folder}/config "$@"\n`, { mode: 0o755 })
}

/** Also after a reboot of the host. */
export function startSshServer(hosts: Hosts, folder: string, host: HostName, path = '$PATH'): void {
  const options = `-h ${folder}/host -o AuthorizedKeysFile=${folder}/user.pub -o StrictModes=no -o PasswordAuthentication=no -o PidFile=none -o "Subsystem sftp internal-sftp"`
  // With PAM, a root without a password is not taken for locked. HOME keeps this machine's ~/.bashrc out of each command.
  const session = `-o UsePAM=yes -o "SetEnv PATH=${path} HOME=/var/local DOCKER_CONFIG=$DOCKER_CONFIG"`
  hosts.type(host, `mkdir -p /run/sshd; /usr/sbin/sshd -f /dev/null -E ${folder}/${host}.log ${options} ${session}`)
}
