/** ALLOW_FROM in an unsecured cluster, where the list also decides which public addresses may join. */
import { isInternetAddress } from 'rollcall-installer/lib/addresses'
import { featuresOf } from 'rollcall-installer/lib/env-file'
import { type Phase, phase } from 'rollcall-installer/lib/phases'
import { namesOf, type Server } from './host-machine.ts'
import { runsPreviousRelease } from './release-check.ts'
import { refresh } from './servers.ts'

interface SourceChange {
  /** A private address needs no entry. */
  added?: readonly string[]
  removed?: string
}

const votes = ({ settings }: Server): boolean => settings.READ_REPLICA !== 'yes'

/** If the member's list changes, restarts the agent as soon as the cluster can spare the agent. */
export async function changeAllowedSources(member: Server, change: SourceChange): Promise<void> {
  if (await runsPreviousRelease(member)) return
  // An interrupted run may have saved the list without the restart, so join.sh runs even for the same list.
  await member.machine.join({
    kind: 'complete',
    isSecure: false,
    allowFrom: withSources(member.settings.ALLOW_FROM, change),
  })
  await refresh(member)
}

/**
 * Otherwise the host, and the next owner of its address, could still join. Must follow the correction of JOIN_IP: an agent admits the
 * addresses that it was started with, and join.sh restarts each agent whose settings have changed since.
 * @param leaving may be the only member yet
 */
export function exclusionPhase(address: string, staying: readonly Server[], leaving?: Server): Phase[] {
  const isOpen = [staying, leaving ?? []]
    .flat()
    .some(({ cluster, settings }) => cluster && !featuresOf(settings.COMPOSE_FILE).isSecure)
  return phase(
    `Stop admitting ${address} on ${namesOf(staying)}, which restarts one agent at a time${staying.filter(votes).length < 3 ? ', and interrupts writes' : ''}`,
    async () => {
      for (const member of staying) {
        await refresh(member)
        await changeAllowedSources(member, { removed: address })
      }
    },
    isOpen && isInternetAddress(address),
  )
}

export function withSources(allowFrom: string | undefined, { added = [], removed }: SourceChange): string {
  const sources = new Set([...sourcesIn(allowFrom), ...added.filter(isInternetAddress)])
  return [...sources].filter((source) => source !== removed).join()
}

const sourcesIn = (allowFrom = ''): string[] => allowFrom.match(/[^\s,]+/g) ?? []

/** For a plan that restarts the agents of some members. */
export function restartWarnings(restarting: readonly Server[], members: readonly Server[]): string[] {
  if (restarting.length === 0) return []
  const needed = members.filter(votes).length < 3 ? restarting.filter(votes) : []
  return [
    `The agent restarts on ${namesOf(restarting)}, one host at a time. Your containers keep running.`,
    ...needed.map(
      ({ name }) => `Warning: while ${name} restarts its agent, the cluster will have no quorum, and writes will fail.`,
    ),
  ]
}
