/** Agents that do not reach each other, or do not let each other in, as this agent finds it. */
import type { ClusterSurface } from '../cluster-state.ts'
import type { Problem } from './problem.ts'

const next = { address: 'hosts', label: 'See the hosts' }

/** These, and the others that the overview shows. */
export function withPoolProblems(surface: ClusterSurface, others: readonly Problem[]): Problem[] {
  const own = poolProblems(surface)
  // An agent that no other one lets in has no cluster for that reason.
  const isRefused = surface.peers().length === 0 && own.some(({ id }) => id.startsWith('refused-'))
  return [...own, ...others.filter(({ id }) => !isRefused || id !== 'leader')]
}

function poolProblems(surface: ClusterSurface): Problem[] {
  const { withoutDatagrams, nameConflicts, refusals } = surface.poolFaults()
  return [
    ...refusals.map(
      ({ address, reason }): Problem => ({
        id: `refused-${address}`,
        topic: 'members',
        host: surface.identity.name,
        tone: 'bad',
        title: `${surface.identity.name} is not let in by the agent at ${address}`,
        detail: `It says: ${reason}.`,
        next,
      }),
    ),
    ...nameConflicts.map(
      ({ name, owner, other }): Problem => ({
        id: `name-${other}`,
        topic: 'members',
        host: name,
        tone: 'bad',
        title: `Two agents are called ${name}`,
        detail: `The one at ${owner} has the name, and the one at ${other} does not get in: start that with another -node.`,
        next,
      }),
    ),
    ...withoutDatagrams.map(
      ({ name, address }): Problem => ({
        id: `datagrams-${name}`,
        topic: 'members',
        host: name,
        tone: 'warn',
        title: `${name} is reached over TCP, but not over UDP`,
        detail: `Failures are then noticed late. Firewalls and published ports have to let UDP port ${address.port} through, both ways.`,
        next,
      }),
    ),
  ]
}
