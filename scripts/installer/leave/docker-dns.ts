/**
 * Undoes the change of `join.sh --docker-dns` to Docker's daemon.json. The backup of that file is the evidence of the change; without a
 * backup, the setting is the user's own. --yes alone never restarts Docker.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { isatty } from 'node:tty'
import {
  changeDaemonFile,
  copyDaemonFile,
  daemonBackup,
  daemonDnsServers,
  daemonFile,
  daemonText,
  hasLiveRestore,
  restartCommand,
  restartEffects,
  temporaryContainers,
  unlessRefused,
} from '../host/daemon-file.ts'
import { restoredText } from '../host/daemon-json.ts'
import { isRoot } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { hostNameServers } from '../host/name-servers.ts'
import { consents, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import { shellQuoted } from '../lib/text.ts'
import type { LeaveOptions } from './options.ts'
import { confirmRemoval } from './risks.ts'

export function announceDockerDns({ dnsBind }: Installation, options: LeaveOptions): void {
  if (options.restoresDns && existsSync(daemonBackup) && daemonDnsServers().includes(dnsBind)) {
    say(`the agent will be removed from "dns" in ${daemonFile}, and Docker will be restarted`)
    say(`warning: this ${restartEffects()}`)
    const lost = temporaryContainers()
    if (lost) confirmRemoval(options, 'Remove these containers?', `restarting Docker would remove ${lost}`)
  } else if (daemonDnsServers().join() === dnsBind)
    say(
      `warning: the agent is the only DNS server in ${daemonFile}. Containers will not resolve any names until you remove that entry and restart Docker`,
    )
}

/** @returns what is left for the user to do */
export async function undoDockerDns(
  host: Installation,
  { restoresDns, isConfirmed, purges }: LeaveOptions,
): Promise<string> {
  const hasBackup = existsSync(daemonBackup)
  if (!daemonDnsServers().includes(host.dnsBind)) {
    if (restoresDns) say(`the agent is not a DNS server in ${daemonFile}, so Docker was not restarted`)
    return hasBackup ? `kept the backup of Docker's settings. To delete it: rm ${daemonBackup}` : ''
  }
  const byHand = `Docker still uses the agent as the DNS server for containers. Remove ${host.dnsBind} from "dns" in ${daemonFile}, then restart Docker`
  const backup = hasBackup && isRoot() ? readFileSync(daemonBackup, 'utf8') : undefined
  const text =
    backup === undefined
      ? undefined
      : unlessRefused(() => restoredText(daemonText(), backup, host.dnsBind, hostNameServers(host)))
  if (!hasBackup || (isRoot() && text === undefined))
    return restoresDns
      ? fail(`cannot undo the setting, because this requires ${daemonBackup} and valid JSON. ${byHand}`)
      : byHand
  if (text !== undefined && (restoresDns || (!isConfirmed && agreesToRestart()))) {
    await restore(text)
    return ''
  }
  const heading =
    'Docker still uses the agent as a DNS server. To undo that, run this as root. It restarts all containers:\n  '
  if (!purges && host.hasSettings)
    return `${heading}${shellQuoted(`${host.root}/scripts/leave.sh`)} --restore-docker-dns`
  // Without compose/.env, a later run would not know the agent's address, so the command copies a finished file.
  const copy = text === backup ? daemonBackup : `${daemonFile}.without-rollcall`
  if (text === undefined || (text !== backup && !copyDaemonFile(copy, text))) return byHand
  return `${heading}cp ${copy} ${daemonFile} && rm ${daemonFile}.*-rollcall && ${restartCommand()}`
}

function agreesToRestart(): boolean {
  if (!isatty(0)) return false
  say(
    `Docker still uses the agent as a DNS server. This script can undo that setting in ${daemonFile}, and keep your other settings`,
  )
  say(`warning: answering yes ${restartEffects()}`)
  return consents('Change the file and restart Docker now?')
}

async function restore(text: string): Promise<void> {
  say(`removing the agent from "dns" in ${daemonFile}, and restarting Docker`)
  const failure = await changeDaemonFile(text)
  if (failure) fail(`${failure} Fix the cause, then run this script again`)
  rmSync(daemonBackup)
  if (hasLiveRestore())
    say(
      'running containers were not restarted (live-restore); each container will stop using the agent for DNS after its next restart',
    )
}
