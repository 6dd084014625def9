/** The part of `abandon` that concerns mirrors. Only a takeover can use a mirror, and only before the host is abandoned. */
import { dataUnit } from 'registry/ownership'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { describeNewerMirror } from '../../operations/failover/standby-mirror.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { failOver } from './failover.ts'

/** Lets each standby take over whose mirror is newer than the backups. @param resources include the host, so that the records keep its other containers */
export async function takeOverFromMirrors(resources: Resources, host: string, isConfirmed: boolean): Promise<void> {
  for (const [project, mirror] of await newerMirrorsOf(resources, host)) {
    resources.log(`${mirror}.`)
    await failOver(resources, project, dataUnit, isConfirmed).catch(async (error) => {
      // The standby may take over automatically at any moment.
      if ((await resources.records.project(project)).failovers?.[dataUnit]?.owner !== host) return
      if (!(error instanceof Refusal)) throw error
      throw new Refusal(
        `${messageOf(error)}\n${host} is not abandoned. To restore the backups instead of the mirror, first run "docker rollcall abandon ${host}" without --restore.`,
      )
    })
  }
}

export async function warnOfMirrors(resources: Resources, host: string): Promise<void> {
  for (const [project, mirror] of await newerMirrorsOf(resources, host))
    resources.log(
      `Warning: ${mirror}. Once ${host} is abandoned, only the backups can be restored. To use the mirror, add --restore, or first run "docker rollcall failover ${project}".`,
    )
}

/** @returns a clause about each mirror of the host's data that is newer than the backups, by project */
async function newerMirrorsOf(resources: Resources, host: string): Promise<Map<string, string>> {
  const mirrors = new Map<string, string>()
  await using recovery = new RecoveryHosts(resources)
  for (const [name, record] of await resources.records.projects()) {
    if (record.failovers?.[dataUnit]?.owner !== host) continue
    const mirror = await describeNewerMirror(resources, recovery, { name, record })
    if (mirror !== undefined) mirrors.set(name, mirror)
  }
  return mirrors
}
