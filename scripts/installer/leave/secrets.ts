/** The steps in which this host forgets the cluster's secrets. Without the confirmation of a remaining member, the secrets stay. */
import { rmSync } from 'node:fs'
import { askCluster } from '../host/agent.ts'
import { entryPath } from '../host/entry-containers.ts'
import { kindOf, permits, textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { hasRecovery } from '../host/network-container.ts'
import { say } from '../host/terminal.ts'
import { command, docker } from '../lib/command.ts'
import { copyMark, copyMarkPath, secretFiles } from '../lib/entry-secrets.ts'
import { entryFiles } from '../lib/entry-settings.ts'
import { savedTokenFile } from '../lib/programs.ts'
import { shellQuoted } from '../lib/text.ts'
import { deleteBackupSettings, deleteClusterSecrets, departureOf, settingsFilesOf } from '../remote/cluster-secrets.ts'
import { Machine } from '../remote/machine.ts'

const here = new Machine('')

/** An unattended run of join.sh leaves that copy, because nobody may have seen the token. */
export function saySavedToken(agent: string): void {
  const read = docker`exec -u 10001 ${agent.slice(0, 12)} cat ${savedTokenFile}`
  if (read.text())
    say(
      `warning: this host's copy of the management token will be deleted. If you have not saved the token, cancel and run "${read}", or replace the token later (docs/guides/security.md)`,
    )
}

/** Call while the agent is still a member. */
export async function forgetBackupSettings(host: Installation, agent: string, token: string): Promise<void> {
  const files = await settingsFilesOf(here)
  if (files.length === 0) return
  // The running process would report this host's settings again.
  if (hasRecovery()) docker`stop rollcall-recovery`.must()
  const held = await askCluster(agent, 'give-up-backup-settings', { host: host.name }, token)
  const kept = await deleteBackupSettings(here, files, held ?? [])
  if (kept.length < files.length)
    say("deleted the backup password and the targets' credentials, which a remaining host has too")
}

/**
 * Call after Rollcall's containers are gone.
 * @param purges the user gives up the agent's data, even without a confirmation
 * @returns whether a remaining member has confirmed the departure
 */
export async function forgetSecrets(host: Installation, purges: boolean): Promise<boolean> {
  const isConfirmed = (await departureOf(here, host.project)) === 'confirmed'
  if (isConfirmed) {
    deleteCopiedSecrets(host)
    deleteAgentToken(host)
    deletePluginSettings(host)
  }
  if (isConfirmed || purges) await deleteClusterSecrets(here, host.project)
  if (isConfirmed)
    say("deleted the cluster's tokens and keys, the agent's data and Traefik's certificates from this host")
  const paths = (await settingsFilesOf(here)).map(({ path }) => shellQuoted(path))
  if (paths.length > 0)
    say(
      `kept the backup password and the targets' credentials, because no remaining host has confirmed that it has them. No backup can be read without the password. After you have saved it, run this as root: rm ${paths.join(' ')}`,
    )
  return isConfirmed
}

/** The secrets that Rollcall has copied to this host, and that the user has not changed since. */
export const copiedSecrets = (host: Installation): typeof secretFiles =>
  secretFiles.filter(({ file }) => {
    const path = entryPath(host, file)
    return kindOf(path) === 'file' && textOf(copyMarkPath(path)) === copyMark(textOf(path))
  })

function deleteCopiedSecrets(host: Installation): void {
  for (const { file, unset, options } of copiedSecrets(host)) {
    const path = entryPath(host, file)
    if (host.hasSettings) host.update(unset)
    for (const each of [path, copyMarkPath(path)]) rmSync(each)
    say(
      `deleted compose/${entryFiles[file]}, the copy of a secret. If this host becomes an entry host again, pass ${options} to scripts/join.sh`,
    )
  }
}

function deleteAgentToken(host: Installation): void {
  if (!host.setting('AGENT_TOKEN')) return
  host.write({ AGENT_TOKEN: '' })
  say('deleted the value of AGENT_TOKEN from compose/.env')
}

/** The settings of a user who has connected `docker rollcall` to this host's agent have a token. Only root reaches all users. */
function deletePluginSettings({ name }: Installation): void {
  const homes = command`getent passwd`.lines().map((line) => line.split(':')[5])
  for (const folder of new Set(homes.map((home) => `${home}/.docker/rollcall`))) {
    const path = `${folder}/settings.json`
    if (kindOf(path) !== 'file' || !permits(folder, 'W_OK') || localHostIn(textOf(path)) !== name) continue
    rmSync(path)
    say(`deleted ${path}, which connected "docker rollcall" to the cluster`)
  }
}

/** The name of the host that the plugin reaches without SSH. */
function localHostIn(settings: string): string | undefined {
  try {
    const hosts: { name: string; url: string }[] = JSON.parse(settings).hosts
    return hosts.find(({ url }) => url.startsWith('unix://'))?.name
  } catch {
    return undefined
  }
}
