/** The disk on which this agent keeps its data: when it is full, a server cannot take part in what the cluster writes. */
import { sizeText } from '../../size-text.ts'
import { hostAddress } from '../links.ts'
import type { DiskSpace, OwnFacts } from '../own-facts.ts'
import type { Problem } from './problem.ts'

const giga = 1e9
/** Of a small disk it is the share that counts. */
const isNearlyFull = ({ free, size }: DiskSpace) => free < Math.min(size / 10, 5 * giga)
const isFull = ({ free, size }: DiskSpace) => free < Math.min(size / 50, giga / 4)

export function diskProblems(agent: string, { disk }: Pick<OwnFacts, 'disk'>): Problem[] {
  const space = disk?.()
  if (space === undefined || !isNearlyFull(space)) return []
  const left = `${sizeText(space.free)} of ${sizeText(space.size)} are free where the agent keeps its data`
  const isBad = isFull(space)
  return [
    {
      id: 'disk',
      topic: 'host',
      host: agent,
      tone: isBad ? 'bad' : 'warn',
      title: `The disk of ${agent} is ${isBad ? 'full' : 'nearly full'}`,
      detail: `${left}. Make room there: ${isBad ? 'without it' : 'when it is full'}, this agent can save nothing.`,
      next: { address: hostAddress(agent), label: 'See the host', command: 'df -h', on: agent },
    },
  ]
}
