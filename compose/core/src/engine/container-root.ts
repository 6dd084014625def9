/** The host's user and group that containers see as root. */
import type { Host } from './hosts.ts'

/** With userns-remap, Docker names its directory after the user and the group to which it maps root. */
export async function containerRootOf({ engine }: Pick<Host, 'engine'>): Promise<{ uid: number; gid: number }> {
  const info = await engine.info()
  const isRemapped = info.SecurityOptions?.includes('name=userns')
  const [, uid = 0, gid = 0] = (isRemapped && /\/(\d+)\.(\d+)$/.exec(info.DockerRootDir)) || []
  return { uid: Number(uid), gid: Number(gid) }
}
