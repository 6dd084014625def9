/** `docker rollcall hosts`: shows which hosts take containers. Needs no quorum. */
import { print } from 'registrator/print'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import { PluginError } from '../../model/errors.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { type Command, parseOperands, UsageError } from '../command-line.ts'
import { table } from './tables.ts'

/** @param cluster includes the abandoned hosts */
export async function hosts(cluster: Cluster): Promise<number> {
  const [containers, drained, abandoned] = await Promise.all([
    resourcesOf(cluster).inventory.containers(''),
    markedHosts(cluster.registry, 'drained', 'stale'),
    markedHosts(cluster.registry, 'abandoned', 'stale'),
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

export function hostNamed({ hosts }: Cluster, name: string): Host {
  const host = hosts.all.find((each) => each.name === name)
  if (host !== undefined) return host
  const names = hosts.all.map((each) => each.name).sort()
  throw new PluginError(404, `there is no host ${JSON.stringify(name)}. The hosts are ${names.join(', ')}.`)
}
