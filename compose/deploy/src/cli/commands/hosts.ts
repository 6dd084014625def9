/** `docker rollcall host ls`, or `hosts`: shows which hosts take containers. Needs no quorum. */
import { print } from 'registrator/print'
import type { Host } from 'rollcall-core/engine/hosts'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { type Cluster, isWitnessName } from '../../engine/cluster.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import type { Command } from '../command-table.ts'
import { table } from './tables.ts'

/** @param cluster includes the abandoned hosts */
export async function hosts(cluster: Cluster): Promise<number> {
  const [containers, drained, abandoned] = await Promise.all([
    resourcesOf(cluster).inventory.containers(''),
    markedHosts(cluster.registry, 'drained', 'stale'),
    markedHosts(cluster.registry, 'abandoned', 'stale'),
    cluster.witnesses?.reachable(),
  ])
  const names = new Set([...cluster.hosts.all.map(({ name }) => name), ...drained.keys(), ...abandoned.keys()])
  const rows = [...names].sort().map((name) => {
    const host = cluster.hosts.all.find((each) => each.name === name)
    const state = host === undefined ? 'removed' : cluster.hosts.failureOf(host) ? 'unreachable' : 'reachable'
    const since = abandoned.get(name) ?? drained.get(name)
    const availability = abandoned.has(name) ? 'abandoned' : since === undefined ? 'active' : 'drained'
    const count = state === 'reachable' ? containers.filter((each) => each.host === host).length : '-'
    return [name, state, availability, `${count}`, since?.replace(/\.\d+/, '') ?? '']
  })
  for (const host of cluster.witnesses?.all ?? [])
    rows.push([host.name, cluster.witnesses?.failureOf(host) ? 'unreachable' : 'reachable', 'witness', '-', ''])
  print(table([['HOST', 'STATUS', 'AVAILABILITY', 'CONTAINERS', 'SINCE'], ...rows]))
  return 0
}

/** The arguments of a command that takes one host. */
export function parseHostArguments(
  command: Command,
  args: readonly string[],
  options: readonly string[] = [],
): { name: string; isConfirmed: boolean } {
  const { operands, flags } = parseOperands(command, args, options)
  if (operands.length !== 1) throw new UsageError(`${command} requires one host`)
  return { name: operands[0] as string, isConfirmed: flags.has('yes') }
}

/** For the commands that also accept a witness. */
export function requireMember(cluster: Cluster, name: string): void {
  if (!isWitnessName(cluster, name)) hostNamed(cluster, name)
}

export function hostNamed(cluster: Cluster, name: string): Host {
  const { hosts } = cluster
  const host = hosts.all.find((each) => each.name === name)
  if (host !== undefined) return host
  const names = hosts.all.map((each) => each.name).sort()
  if (isWitnessName(cluster, name))
    throw new Refusal(`${name} is a witness, which has no containers or data. The other hosts are ${names.join(', ')}.`)
  const witnesses = cluster.witnesses?.all.map((each) => `${each.name} (a witness)`) ?? []
  throw new PluginError(
    404,
    `there is no host ${JSON.stringify(name)}. The hosts are ${[...names, ...witnesses].join(', ')}.`,
  )
}
