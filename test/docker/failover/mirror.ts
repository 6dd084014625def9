/** What a standby has stored about its mirror, read from outside the host. A read starts no process, so a caller may poll quickly. */
import { type MirrorRecord, MirrorRecords } from '../../../compose/recovery/src/host/mirror-records.ts'
import { RecoveryFiles } from '../../../compose/recovery/src/host/recovery-files.ts'
import type { Project } from '../deploy/project.ts'
import { type HostName, until } from '../hosts.ts'

export function mirrorOn({ cluster, name }: Project, host: HostName): MirrorRecord {
  return new MirrorRecords(new RecoveryFiles(cluster.pathOn(host, '')), name).mirror
}

/** Waits until the mirror has every write that has ended before this call. */
export async function untilMirrored(project: Project, standby: HostName): Promise<void> {
  const now = Date.now()
  await until(`${standby} has a new round of ${project.name}`, () => (mirrorOn(project, standby).moment?.at ?? 0) > now)
}
