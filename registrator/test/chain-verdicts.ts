/** A model of iptables for unit tests: what a chain does with a packet. */
import assert from 'node:assert/strict'
import type { Command } from '../src/network/network-plan.ts'
import { overlaps } from '../src/subnet.ts'
import { subnet } from './network-host.ts'

/** The keys are the options of iptables that match the values. `--rcheck` is the lease of the running network program. */
export type Packet = Record<'-s' | '-d' | '-i' | '-o' | '-p' | '--dport' | '--ctstate' | '--ctdir', string> & {
  '--rcheck': boolean
  /** Whether the packet opens a TCP connection. */
  '--tcp-flags': boolean
} & Record<'--sport' | '--ctorigdst' | '--ctorigdstport' | '--ctreplsrc' | '--ctproto' | '--dst-type', string>

export function chainsOf(commands: readonly Command[]): Map<string, string[]> {
  const lines = commands.find(({ program }) => program === 'iptables-restore')?.input ?? []
  const rulesOf = (chain: string) => lines.filter((line) => line.startsWith(`-A ${chain} `))
  return new Map(lines.flatMap((line) => /^:(\S+)/.exec(line)?.[1] ?? []).map((chain) => [chain, rulesOf(chain)]))
}

function matches(conditions: string, packet: Packet): boolean {
  return [...conditions.matchAll(/(! )?(-\S+)(?: ([^-!\s]\S*))?/g)].every(([, not, option = '', value = '']) => {
    if (['-A', '-m', '--seconds', '--name', '--mask', '--rsource'].includes(option)) return true
    const actual = packet[option as keyof Packet] ?? assert.fail(`unknown option ${option} in ${conditions}`)
    if (typeof actual === 'boolean') return actual === !not
    if (value.endsWith('+')) return actual.startsWith(value.slice(0, -1)) === !not
    return isAmong(option, actual, value) === !not
  })
}

function isAmong(option: string, actual: string, value: string): boolean {
  const [, address = '', mask] = /^(.*)\/(\d+\..*)$/.exec(value) ?? []
  if (mask !== undefined) return ((subnet(actual).first ^ subnet(address).first) & subnet(mask).first) === 0
  if (['-s', '-d', '--ctorigdst'].includes(option)) return overlaps(subnet(value), subnet(actual))
  const [first, last] = value.split(':').map(Number)
  if (first !== undefined && last !== undefined) return Number(actual) >= first && Number(actual) <= last
  return actual.split(',').some((each) => value.split(',').includes(each))
}

/** The target and its argument, or RETURN if the packet leaves the chain undecided. */
export function verdict(chains: Map<string, string[]>, chain: string, packet: Packet): string {
  for (const rule of chains.get(chain) ?? assert.fail(`no chain ${chain}`)) {
    const [conditions = '', target = ''] = rule.split(' -j ')
    if (!matches(conditions, packet)) continue
    if (target === 'RETURN') break
    const result = chains.has(target) ? verdict(chains, target, packet) : target.replace(/ --(to-\w+|reject-with)/, '')
    if (result !== 'RETURN') return result
  }
  return 'RETURN'
}

/** The first packet of a TCP connection. Source and destination are an interface and an address. */
export function packet(from: string, to: string, more: Partial<Packet> = {}): Packet {
  const [[input = '', source = ''], [output = '', destination = '']] = [from.split(' '), to.split(' ')] as const
  const usual = {
    '-p': 'tcp',
    '--dport': '80',
    '--ctstate': 'NEW',
    '--ctdir': 'ORIGINAL',
    '--rcheck': true,
    '--tcp-flags': true,
  }
  const original = { '--sport': '40000', '--ctorigdst': destination, '--ctorigdstport': more['--dport'] ?? '80' }
  const connection = {
    '--ctreplsrc': destination,
    '--ctproto': more['-p'] === 'udp' ? '17' : '6',
    '--dst-type': 'UNICAST',
  }
  return { ...original, ...connection, '-i': input, '-s': source, '-o': output, '-d': destination, ...usual, ...more }
}
