/** The disks on which agents keep their data: a server with a full one cannot take part in what the cluster writes, and a slow one delays it. */
import { freeSpaceMin } from '../../api/resources.ts'
import { sizeText } from '../../lib/size-text.ts'
import type { ClusterState } from '../cluster-state.ts'
import { hostAddress } from '../links.ts'
import type { OwnFacts } from '../own-facts.ts'
import type { Problem } from './problem.ts'

export function diskProblems(agent: string, { disk }: Pick<OwnFacts, 'disk'>): Problem[] {
  const space = disk?.()
  if (space === undefined || space.free >= freeSpaceMin('nearly-full', space.size)) return []
  const left = `The disk that holds the agent's data directory has ${sizeText(space.free)} of ${sizeText(space.size)} free`
  const isBad = space.free < freeSpaceMin('full', space.size)
  return [
    {
      id: 'disk',
      topic: 'host',
      host: agent,
      tone: isBad ? 'bad' : 'warn',
      title: `The disk on ${agent} is ${isBad ? 'full' : 'nearly full'}`,
      detail: `${left}. Free up some space: the agent cannot save data ${isBad ? 'until you do' : 'once the disk is full'}.`,
      next: { address: hostAddress(agent), label: 'View host', command: 'df -h', on: agent },
    },
  ]
}

/** Slow disks. Only servers measure theirs (`agent/metrics/slow-disk.ts`), so there are few. */
export function slowDisks({ hosts, servers }: ClusterState): Problem[] {
  const slow = hosts.flatMap(({ node: { name }, notices }) =>
    notices.filter(({ kind }) => kind === 'slow-disk').map(({ since, facts }) => ({ name, since, facts })),
  )
  const votes = (name: string) => !servers.nonVoting.includes(name)
  const effect =
    slow.filter(({ name }) => votes(name)).length > servers.spare
      ? 'A slow disk is delaying every write in the cluster.'
      : 'If other servers fail, this disk will delay every write in the cluster.'
  return slow.map(({ name, since, facts }) => ({
    id: `slowdisk/${hostAddress(name)}`,
    topic: 'host',
    host: name,
    since,
    tone: 'warn',
    title: `The disk on ${name} takes ${(Number(facts.millis) / 1000).toFixed(1)} s per write`,
    detail: `${votes(name) ? effect : 'Writes do not wait for this non-voting server, but the server can fall behind.'} Look for another process that keeps the disk busy, or move the data directory to a faster disk.`,
    next: { address: hostAddress(name), label: 'View host', command: 'vmstat 1 5', on: name },
  }))
}
