/** `docker rollcall restore --to DIRECTORY`: fetches the files of a backup to this machine. Needs no quorum. */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { print } from 'registrator/print'
import type { Millis } from 'registry/model'
import { shellWord } from 'registry/shell-word'
import type { Host } from 'rollcall-core/engine/hosts'
import { type Backup, describeBackup } from 'rollcall-core/model/backups/backup-order'
import type { DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { likeliestFirst } from '../../model/backups/backup-arrivals.ts'
import { chooseBackups } from '../../model/backups/backup-choice.ts'
import { listBackups, withAnyCopy } from '../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'

/** The directory gets its name only when it is complete. */
export async function fetchFiles(
  resources: Resources,
  recovery: RecoveryHosts,
  { at, ...set }: DataSet & { at: Millis | undefined },
  directory: string,
): Promise<void> {
  const { project, service, dataHost } = set
  const stats = fs.lstatSync(directory, { throwIfNoEntry: false })
  if (stats && (!stats.isDirectory() || fs.readdirSync(directory).length > 0))
    throw new Refusal(`${directory} exists, and is not an empty directory. Name a new directory.`)
  const { backups: listed, faults } = await listBackups(resources, recovery, {
    project,
    record: undefined,
    named: [set],
  })
  const all = listed.filter((each) => each.service === service)
  for (const fault of faults) resources.log(`Warning: a backup of ${service} may be missing from the choice: ${fault}`)
  const backups = all.filter((each) => each.dataHost === dataHost)
  const dataHosts = union(all.flatMap((each) => each.dataHost || []))
  if (backups.length === 0) {
    const advice =
      dataHosts.length > 0
        ? `Add --host with one of ${listOf(dataHosts)}`
        : dataHost
          ? 'Leave out --host'
          : `To list the backups, run "docker rollcall backup ls ${project}"`
    throw new PluginError(
      404,
      `no backup found for ${service}${dataHost && ` with the data of ${dataHost}`}. ${advice}.`,
    )
  }
  const backup = chooseSnapshot(
    backups,
    at,
    `docker rollcall restore ${project} ${service} --to ${shellWord(directory)}`,
  )
  const capable = await recovery.capable()
  const host = capable.find(({ name }) => backup.copies.some(({ place }) => place === name)) ?? (capable[0] as Host)
  const client = await recovery.clientOf(host)
  await withAnyCopy(resources, recovery, host, backup, async (source, { snapshot }) => {
    let partial: string | undefined
    try {
      fs.mkdirSync(resolve(directory, '..'), { recursive: true })
      partial = fs.mkdtempSync(`${directory}.partial-`)
      const tar = spawn('tar', ['-x', '--numeric-owner', '-f', '-'], {
        cwd: partial,
        stdio: ['pipe', 'inherit', 'inherit'],
      })
      const [sent, [status]] = await Promise.all([
        pipeline(client.stream('archive', source, backup, snapshot.id), tar.stdin).catch((error) => error),
        once(tar, 'close'),
      ])
      if (sent || status !== 0) throw sent instanceof PluginError ? sent : new Error('tar has failed')
      removeDescription(partial)
      fs.renameSync(partial, directory)
    } catch (error) {
      await client.close()
      if (partial) fs.rmSync(partial, { recursive: true, force: true })
      throw error instanceof PluginError
        ? error
        : new Refusal(`cannot write the files to ${directory}: ${messageOf(error)}`)
    }
  })
  print(`Fetched the backup of ${service} from ${describeBackup(backup, Date.now())} to ${directory}.`)
}

/** @param backups of one service, the newest first */
function chooseSnapshot(backups: readonly Backup[], at: Millis | undefined, command: string): Backup {
  const { service, dataHost, sizes, data } = likeliestFirst(backups, at, Date.now())[0] as Backup
  const wanted = Object.keys(sizes).map((name) => ({
    key: data?.[name]?.key ?? '',
    title: `the data of ${service}`,
    dataHost,
    mounts: [{ service, name }],
  }))
  const [choice] = chooseBackups(wanted, {
    backups,
    at,
    now: Date.now(),
    mountedKeys: [],
    command: () => command,
  }).values()
  return choice?.backup ?? (backups[0] as Backup)
}

/** The user has asked for data, and would not expect the secrets of the containers. */
function removeDescription(directory: string): void {
  for (const name of fs.readdirSync(directory).filter((each) => each.startsWith('.rollcall'))) {
    // Only root can empty a directory without write permission.
    execFileSync('chmod', ['-R', 'u+rwX', `${directory}/${name}`])
    fs.rmSync(`${directory}/${name}`, { recursive: true })
  }
}
