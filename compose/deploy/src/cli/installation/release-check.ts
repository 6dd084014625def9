/** The upgrade's check, for the commands that upgrade or add hosts. */
import { fail } from 'rollcall-installer/lib/errors'
import { upgradeObstacle } from 'rollcall-installer/lib/upgrade-check'
import { inParallel } from 'rollcall-installer/lib/waiting'
import type { Server } from './host-machine.ts'

/** Release 0.9.0 checks no sources, and its network process opens no ports to containers. */
export const runsPreviousRelease = async ({ machine }: Server): Promise<boolean> =>
  (await machine.installedImages()).version.startsWith('0.9.')

/** Fails unless each of the hosts may run this release. @param members the hosts whose agents are asked */
export async function checkReleases(members: readonly Server[], hosts: readonly { name: string }[]): Promise<void> {
  const running = members.filter(({ cluster, isAgentRunning }) => cluster && isAgentRunning)
  for (const cluster of await inParallel(running, ({ machine }) => machine.ask('releases', {})))
    for (const { name } of hosts) {
      const obstacle = upgradeObstacle(cluster, name)
      if (obstacle) fail(`${obstacle}.\nNo host was changed`)
    }
}
