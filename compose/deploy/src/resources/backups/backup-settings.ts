/**
 * The password and the further targets of the cluster's backups. Only the hosts store them. The registry has their version, so that no
 * command invents a second password while the hosts with the first password are unreachable.
 */
import { randomBytes } from 'node:crypto'
import type { BackupSettings } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../../engine/cluster.ts'
import { lockProject } from '../../store/project-lock.ts'
import type { RecoveryHosts } from './recovery-hosts.ts'

const versionKey = 'rollcall/deploy/backup-settings'
/** Has the number of the last rotation that has changed the settings. */
const rotationKey = 'rollcall/deploy/backup-keys'
/** No project can have this name. */
const lockName = '.backup-settings'

/** 0 if the cluster has no settings. */
export async function settingsVersion({ registry }: Cluster, freshness: 'stale' | 'consistent'): Promise<number> {
  return Number(await inRegistry(() => registry.kv.text(versionKey, { [freshness]: true }))) || 0
}

/** Undefined if the cluster has no settings. @throws Refusal if no reachable host has the current settings */
export async function readSettings(recovery: RecoveryHosts, version: number): Promise<BackupSettings | undefined> {
  let newest: BackupSettings | undefined
  for (const host of await recovery.capable()) {
    const settings = await recovery.call(host, 'readSettings')
    if (settings !== null && settings.version > (newest?.version ?? 0)) newest = settings
    if (version > 0 && newest !== undefined && newest.version >= version) return newest
  }
  if (version === 0) return newest
  throw new Refusal(
    `no reachable host has the current backup password and targets. Start the other hosts. If those hosts are lost, run "registry kv delete ${versionKey}", and set ROLLCALL_BACKUP_PASSWORD to the password that you have saved.`,
  )
}

/** Creates the settings if the cluster has none, and stores the result on each reachable host. */
export async function changeSettings(
  cluster: Cluster,
  recovery: RecoveryHosts,
  change: (settings: BackupSettings) => Promise<void> | void = () => {},
  announcesPassword = true,
): Promise<BackupSettings> {
  const { registry, log } = cluster
  const lock = await lockProject(cluster, lockName)
  try {
    const present = await readSettings(recovery, await settingsVersion(cluster, 'consistent'))
    const given = givenPassword()
    const settings: BackupSettings = present ?? {
      version: 0,
      password: given ?? randomBytes(24).toString('hex'),
      targets: [],
    }
    settings.cluster ??= randomBytes(8).toString('hex')
    await change(settings)
    settings.version = Math.max(Date.now(), settings.version + 1)
    const results = await Promise.allSettled(
      (await recovery.capable()).map((host) => recovery.call(host, 'writeSettings', settings)),
    )
    const failures = results.flatMap((result) => (result.status === 'rejected' ? messageOf(result.reason) : []))
    if (failures.length === results.length)
      throw new Refusal(`cannot store the backup password: ${failures.join('; ') || 'no host has the private network'}`)
    for (const failure of failures) log(`Warning: cannot store the backup password: ${failure}`)
    await lock.confirm()
    await inRegistry(() => registry.kv.put(versionKey, `${settings.version}`))
    if (announcesPassword && present === undefined && given === undefined)
      // The log of a pipeline must not have the password.
      log(
        `Save the backup password outside the cluster. After the loss of all hosts, no backup can be read without it${
          process.stderr.isTTY
            ? `: ${settings.password}`
            : '. To show the password, run "docker rollcall backup password".'
        }`,
      )
    return settings
  } finally {
    await lock.release()
  }
}

/** Changes the keys once for each rotation. @returns the new `keyVersion`; undefined if the cluster has no settings */
export async function replaceSettingsKeys(
  cluster: Cluster,
  recovery: RecoveryHosts,
  rotation: number,
): Promise<number | undefined> {
  const { kv } = cluster.registry
  const present = await readSettings(recovery, await settingsVersion(cluster, 'consistent'))
  if (present === undefined) return undefined
  if ((await inRegistry(() => kv.text(rotationKey, { consistent: true }))) === `${rotation}`) return present.keyVersion
  const { keyVersion } = await changeSettings(cluster, recovery, (settings) => {
    settings.keyVersion = settings.version
    settings.historyKey = randomBytes(32).toString('hex')
  })
  await inRegistry(() => kv.put(rotationKey, `${rotation}`))
  return keyVersion
}

/** The password of a previous cluster. restic also trims a password from a file. */
export const givenPassword = (): string | undefined => process.env.ROLLCALL_BACKUP_PASSWORD?.trim() || undefined
