/** Compares the host's iptables rules with the desired chains, and returns the command that brings them in line. Pure. */
import { type KernelState, type Table, tables } from '../kernel-state.ts'
import type { Command } from '../network-plan.ts'
import type { Chain } from './chain.ts'
import { dnsChain, isOwnChain } from './main-chains.ts'

/** The chain of scripts/installer/host/dns-standby.ts, which answers while the agent is replaced: its rules come before ours. */
const standbyChain = 'ROLLCALL-DNS'

/** Also removes the chains of ours that are not desired. */
export function rulePlan(chains: readonly Chain[], rules: KernelState['rules']): Command[] {
  return restoreCommands((table) =>
    ruleLines(
      chains.filter((chain) => chain.table === table),
      rules[table],
    ),
  )
}

/** Leaves the containers' DNS queries to the host's own resolver, until the next plan. */
export function withoutDnsPlan({ rules }: Pick<KernelState, 'rules'>): Command[] {
  const isRedirected = rules.nat.some((line) => line.startsWith(`-A ${dnsChain} `))
  return restoreCommands((table) => (isRedirected && table === 'nat' ? [`-F ${dnsChain}`] : []))
}

/** Applies each table's rules atomically, so that no packet passes half of them. */
function restoreCommands(linesOf: (table: Table) => string[]): Command[] {
  const input = tables.flatMap((table) => {
    const lines = linesOf(table)
    return lines.length === 0 ? [] : [`*${table}`, ...lines, 'COMMIT']
  })
  return input.length === 0 ? [] : [{ program: 'iptables-restore', args: ['--noflush', '--wait'], input }]
}

function ruleLines(chains: readonly Chain[], existing: readonly string[]): string[] {
  const contents = Map.groupBy(existing, (line) => line.split(' ', 2)[1])
  const foreignJumps = (name: string) =>
    existing.filter((line) => line.endsWith(` -j ${name}`) && !isOwnChain(line.split(' ', 2)[1]))
  const withoutJumps = (name: string) => foreignJumps(name).map((line) => line.replace(/^-A/, '-D'))
  const changes = chains.flatMap(({ name, rules, from }) => {
    const lines = rules.map((rule) => `-A ${name} ${rule}`)
    const isRight = contents.get(name)?.join('\n') === [`-N ${name}`, ...lines].join('\n')
    // The first line makes the chain, or empties it.
    const filling = isRight ? [] : [`:${name} - [0:0]`, ...lines]
    if (from === undefined) return filling
    const parent = from.find((chain) => existing.includes(`-N ${chain}`)) ?? (from.at(-1) as string)
    // Our jump goes in front: Docker's own rules translate and drop.
    const [first, second] = existing.filter((line) => line.startsWith(`-A ${parent} `))
    const isStandby = first === `-A ${parent} -j ${standbyChain}`
    if ((isStandby ? second : first) === `-A ${parent} -j ${name}` && foreignJumps(name).length === 1) return filling
    return [...filling, ...withoutJumps(name), `-I ${isStandby ? `${parent} 2` : parent} -j ${name}`]
  })
  const unused = existing
    .flatMap((line) => (line.startsWith('-N ') ? line.slice(3) : []))
    .filter((name) => isOwnChain(name) && !chains.some((chain) => chain.name === name))
  return [
    ...changes,
    ...unused.flatMap((name) => [...withoutJumps(name), `-F ${name}`]),
    ...unused.map((name) => `-X ${name}`),
  ]
}
