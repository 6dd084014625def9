/** Cleans up over SSH after the removal of a host. Works with hosts of every release, and can be repeated. */
import { command } from '../lib/command.ts'
import { copyMarkPath, secretFiles } from '../lib/entry-secrets.ts'
import { entryFiles } from '../lib/entry-settings.ts'
import { type EnvFile, parseEnv, withValues } from '../lib/env-file.ts'
import { fail } from '../lib/errors.ts'
import { checkJoinIp, type JoinIpCheck } from '../lib/join-ip.ts'
import type { Ask } from '../lib/questions.ts'
import { deleteBackupSettings, deleteClusterSecrets, departureOf, settingsFilesOf } from './cluster-secrets.ts'
import { type Destination, readRemoteFile, writeRemoteFile } from './delivery.ts'
import { askAgent, type ExaminedHost } from './facts.ts'

/**
 * Removes the addresses of former members from the JOIN_IP of a remaining host. Does not restart the agent, whose container keeps the
 * old value until the next upgrade.
 * @param removed the names of hosts that have just been removed
 * @returns what the check has found; `outdated` means that the value has been corrected
 */
export async function correctJoinIp(
  host: Destination & Pick<ExaminedHost, 'agent'>,
  removed: readonly string[],
): Promise<JoinIpCheck> {
  const ask: Ask = (question, args) => askAgent(host, question, args)
  const file = await readSettings(host)
  const check = await checkJoinIp(ask, file.values, removed)
  if (check.state === 'outdated') await writeSettings(host, file, { JOIN_IP: check.joinIp })
  return check
}

/**
 * Deletes the backup settings that a remaining host has too, also if no recovery process reports them. Call this function before
 * leave.sh, which may delete the image that reads the files.
 * @returns the paths of the files that stay, because each may be the only copy
 */
export async function deleteHeldSettings(leaving: Destination, remaining: readonly Destination[]): Promise<string[]> {
  const files = await settingsFilesOf(leaving.machine)
  if (files.length === 0) return []
  const copies = await Promise.all(remaining.map(({ machine }) => settingsFilesOf(machine)))
  const held = copies.flat().flatMap(({ content }) => content ?? [])
  return deleteBackupSettings(leaving.machine, files, held)
}

/**
 * Deletes the secrets that leave.sh has kept, because the confirmation has not reached the agent before it exited.
 * @param member a remaining host, which must confirm that the cluster has a leader, and has removed the vote
 */
export async function deleteKeptSecrets(
  { machine, name, settings }: Pick<ExaminedHost, 'machine' | 'name' | 'settings'>,
  member: Pick<ExaminedHost, 'machine' | 'name' | 'agent'>,
): Promise<void> {
  const project = settings.COMPOSE_PROJECT_NAME || 'compose'
  if ((await departureOf(machine, project)) === 'none') return
  const hasNoVote = await askAgent(member, 'await-no-votes', { hosts: [name], seconds: 60 })
  if (!hasNoVote || !(await askAgent(member, 'has-leader', {})))
    fail(
      `${name} keeps the agent's data and the cluster's secrets, because ${member.name} has not confirmed that the cluster works without ${name}. Check "docker rollcall status", then run this command again`,
    )
  await deleteClusterSecrets(machine, project)
}

/**
 * Deletes each secret of the entry point that a remaining host has too. Call this function after leave.sh, which knows no other hosts.
 * @returns the paths of the files that stay, because each may be the only copy
 */
export async function deleteEntrySecrets(removed: Destination, remaining: readonly Destination[]): Promise<string[]> {
  const kept: string[] = []
  for (const { file, unset } of secretFiles) {
    const pathOn = ({ folder }: Destination): string => `${folder}/compose/${entryFiles[file]}`
    const path = pathOn(removed)
    const content = await readRemoteFile(removed, path)
    if (content.length === 0) continue
    const copies = await Promise.all(remaining.map((host) => readRemoteFile(host, pathOn(host))))
    const isLink = (await removed.machine.run(command`test -L ${path}`)).ok
    if (isLink || !copies.some((copy) => copy.equals(content))) {
      kept.push(path)
      continue
    }
    const settings = await readSettings(removed)
    if (Object.keys(unset).some((key) => settings.values[key])) await writeSettings(removed, settings, unset)
    await removed.machine.must(`delete ${path}`, command`rm -f -- ${path} ${copyMarkPath(path)}`)
  }
  return kept
}

const settingsPath = ({ folder }: Destination): string => `${folder}/compose/.env`

const readSettings = async (host: Destination): Promise<EnvFile> =>
  parseEnv(await readRemoteFile(host, settingsPath(host)), settingsPath(host))

const writeSettings = (host: Destination, file: EnvFile, changes: Record<string, string>): Promise<void> =>
  writeRemoteFile(host, settingsPath(host), '644', withValues(file, changes))
