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
  /** Also restores a table that a reload of the firewall has removed. @param duration 0 closes the fence, and Infinity opens it for good */
  set(unit: string, addresses: readonly string[], duration: Millis): Promise<void>
  remove(unit: string): Promise<void>
}

const tableOf = (unit: string): string => `bridge rollcall_fence_${hash('sha256', unit).slice(0, 12)}`

/** nft applies all commands in one transaction. */
async function nft(commands: readonly string[]): Promise<void> {
  await runProgram(['nsenter', `--net=${hostNetworkPath}`, 'nft', commands.join('; ')])
}

export const kernelFences: Fences = {
  set(unit, addresses, duration) {
    const table = tableOf(unit)
    const chain = (hook: string, field: string): string[] => [
      `add chain ${table} ${hook} { type filter hook ${hook} priority -300; }`,
      `flush chain ${table} ${hook}`,
      `add rule ${table} ${hook} ip ${field} { ${addresses} } ip ${field} != @open drop`,
    ]
    const timeout = duration === Infinity ? '' : ` timeout ${Math.floor(duration)}ms`
    return nft([
      `add table ${table}`,
      `add set ${table} open { type ipv4_addr; flags timeout; }`,
      `flush set ${table} open`,
      // A timeout of 0 would mean that the entry never expires.
      ...(duration < 10 ? [] : [`add element ${table} open { ${addresses.map((each) => each + timeout)} }`]),
      ...chain('prerouting', 'saddr'),
      ...chain('output', 'daddr'),
      ...chain('forward', 'daddr'),
    ])
  },
  remove: (unit) => nft([`add table ${tableOf(unit)}`, `delete table ${tableOf(unit)}`]),
}
