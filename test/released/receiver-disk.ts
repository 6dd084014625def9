/**
 * Makes the receiver of a release thin its backups. The release trusts only the time that it has seen pass, so a thinning by age would take
 * hours. A lack of room causes the same verification, deletion and prune at once.
 */
import { readFileSync, statfsSync } from 'node:fs'
import type { TaskState } from '../../compose/recovery/src/tasks/task-history.ts'
import { type HostName, type Hosts, until } from '../docker/hosts.ts'

const repositories = '/var/lib/rollcall-backups'

/** Gives the repositories a small file system. Call before the first backup. */
export function limitRoom(hosts: Hosts, host: HostName): void {
  hosts.type(host, `mount -t tmpfs -o size=64m,mode=700 none ${repositories}`)
}

/** The path on this machine of a running host's repositories, whatever is mounted there. */
export const repositoriesOn = (hosts: Hosts, host: HostName): string => pathIn(hosts, host, repositories)

/** Fills the file system of `limitRoom` until each repository is thinned. Returns when the host accepts uploads again. */
export async function thinForRoom(hosts: Hosts, host: HostName): Promise<void> {
  const { bavail, blocks, bsize } = statfsSync(repositoriesOn(hosts, host))
  // The receiver spares a twentieth of a small disk.
  hosts.type(host, `fallocate -l ${(bavail - Math.floor(blocks / 40)) * bsize} ${repositories}/filler`)
  const untilAll = (what: string, isDone: (state: TaskState) => boolean): Promise<unknown> =>
    until(`${host} ${what}`, () => verificationsOn(hosts, host).every(isDone))
  await untilAll('has thinned its repositories', ({ thinnedAt }) => thinnedAt !== undefined)
  hosts.type(host, `rm ${repositories}/filler`)
  await untilAll('accepts uploads', ({ refusal }) => refusal === undefined)
  // The receiver holds this lock while it prunes.
  hosts.type(host, `for repository in ${repositories}/*/; do flock "$repository" true; done`)
}

function verificationsOn(hosts: Hosts, host: HostName): TaskState[] {
  const file = pathIn(hosts, host, '/var/lib/rollcall-projects/.recovery/history.json')
  const tasks: [key: string, state: TaskState][] = JSON.parse(readFileSync(file, 'utf8')).tasks
  return tasks.flatMap(([key, state]) => (key.startsWith('verification ') ? state : []))
}

function pathIn(hosts: Hosts, host: HostName, path: string): string {
  return `/proc/${readFileSync(`${hosts.disk(host)}/init`, 'utf8').trim()}/root${path}`
}
