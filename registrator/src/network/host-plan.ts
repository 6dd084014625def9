/** Decides everything that one reconciliation does on this host, from an observation and the state of the previous plan. Pure. */

import { type ProjectInput, type ProjectPlan, planProjects } from './containers/container-plan.ts'
import type { Slots } from './containers/tunnel-addresses.ts'
import type { HostEntry } from './host-entries.ts'
import type { KernelState, Tunnel } from './kernel-state.ts'
import type { ServedNames } from './names/container-names.ts'
import { type Command, type DesiredNetwork, networkPlan } from './network-plan.ts'

export interface Observation extends Omit<DesiredNetwork, 'subnet' | 'moved' | 'projects'> {
  own: HostEntry
  kernel: KernelState & { tunnel: Tunnel }
  /** Undefined: the plan removes the rules of projects, and keeps their state. */
  projects?: ProjectInput | undefined
}

interface HostState {
  /** The address of each other host. */
  addresses: ReadonlyMap<string, string>
  guests: readonly string[]
  /** Includes the Meta to announce. */
  projects: ProjectPlan | undefined
}

export interface HostPlan {
  commands: Command[]
  /** The names to serve after the commands have run. */
  names?: ServedNames
  slotsToSave?: Slots | undefined
  /** Why the commands must not run. */
  error?: Error | undefined
  state: HostState
}

export const initialState: HostState = { addresses: new Map(), guests: [], projects: undefined }

export function plan({ own, kernel, projects: input, ...observed }: Observation, previous: HostState): HostPlan {
  const addresses = new Map(observed.others.map(({ host, address }) => [host, address]))
  const moved = new Set([...previous.addresses].flatMap(([host, old]) => (addresses.get(host) === old ? [] : host)))
  const projects = input && planProjects(input, own, observed.others, kernel.routes, previous.projects)
  const commands = networkPlan({ ...observed, subnet: own.subnet, moved, projects: projects?.rules }, kernel)
  const state = { addresses, guests: observed.guests, projects: projects ?? previous.projects }
  if (input === undefined || projects === undefined) return { commands, state }
  const isSaved = `${projects.slots}` === `${previous.projects?.slots ?? input.savedSlots}`
  return {
    commands,
    state,
    names: { neighbourhood: projects.neighbourhood, revision: input.revision },
    slotsToSave: isSaved ? undefined : projects.slots,
    error: input.ports instanceof Error ? input.ports : undefined,
  }
}
