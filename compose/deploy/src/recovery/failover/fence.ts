/**
 * The fence of an exclusive service: a table of nftables that passes the container's frames only while a set holds its addresses. The kernel
 * lets those entries expire, so the fence also closes if this process hangs. The table is on the bridge, where it also sees local neighbours.
 */
import { hash } from 'node:crypto'
import type { Millis } from 'registry/model'
import { runProgram } from '../programs.ts'

/** Where the container of the recovery process has the host's network namespace. */
export const hostNetworkPath = '/run/host-network'

export interface Fences {
  /** Rejects if the kernel cannot enforce a fence that expires. Changes nothing. */
  check(): Promise<void>
  /**
   * Also restores a table that a reload of the firewall has removed.
   * @param duration 0 closes the fence, and Infinity keeps the fence open indefinitely
   * @param from when the duration begins, by the wall clock
   */
  set(unit: string, addresses: readonly string[], duration: Millis, from: Millis): Promise<void>
  remove(unit: string): Promise<void>
}

const tableOf = (unit: string): string => `bridge rollcall_fence_${hash('sha256', unit).slice(0, 12)}`

/** nft applies all commands in one transaction. */
async function nft(commands: readonly string[]): Promise<void> {
  await runProgram(['nsenter', `--net=${hostNetworkPath}`, 'nft', commands.join('; ')])
}

/**
 * The timeout of an entry begins only when nft runs, so an nft that was held up would reopen the fence after a takeover. A deadline by the
 * wall clock prevents that. The timeout still applies if the wall clock is set back.
 */
export function fenceCommands(unit: string, addresses: readonly string[], duration: Millis, from: Millis): string[] {
  const table = tableOf(unit)
  const deadline = Math.ceil((from + duration) / 1000)
  const expires = duration > 0 && duration < Infinity
  const chain = (hook: string, field: string): string[] => [
    `add chain ${table} ${hook} { type filter hook ${hook} priority -300; }`,
    `flush chain ${table} ${hook}`,
    `add rule ${table} ${hook} ip ${field} { ${addresses} } ip ${field} != @open drop`,
    ...(expires ? [`add rule ${table} ${hook} ip ${field} { ${addresses} } meta time >= ${deadline} drop`] : []),
  ]
  const timeout = duration === Infinity ? '' : ` timeout ${Math.floor(duration)}ms`
  return [
    `add table ${table}`,
    `add set ${table} open { type ipv4_addr; flags timeout; }`,
    `flush set ${table} open`,
    // A timeout of 0 would mean that the entry never expires.
    ...(duration < 10 ? [] : [`add element ${table} open { ${addresses.map((each) => each + timeout)} }`]),
    ...chain('prerouting', 'saddr'),
    ...chain('output', 'daddr'),
    ...chain('forward', 'daddr'),
  ]
}

export const checkCommands: readonly string[] = [
  ...fenceCommands('check', ['192.0.2.1'], 1000, 0),
  `delete table ${tableOf('check')}`,
]

export const kernelFences: Fences = {
  check: () => nft(checkCommands),
  set: (...args) => nft(fenceCommands(...args)),
  remove: (unit) => nft([`add table ${tableOf(unit)}`, `delete table ${tableOf(unit)}`]),
}
