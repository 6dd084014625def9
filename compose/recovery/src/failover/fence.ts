/**
 * The fence of an exclusive service: a table of nftables that passes the container's frames only while the set `lease` has an element. The
 * kernel lets that element expire, so the fence also closes if this process hangs. The table is on the bridge, where it also sees local
 * neighbours.
 */
import { type ExecFileException, execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Millis } from 'registry/model'

/** Where the container of the recovery process has the host's network namespace. */
export const hostNetworkPath = '/run/host-network'

export interface Fences {
  /** Rejects if the kernel cannot enforce a fence that expires. Changes nothing. */
  check(): Promise<void>
  /**
   * Also restores a table that a reload of the firewall has removed.
   * @param duration 0 closes the fence, and Infinity keeps the fence open indefinitely
   * @param from when the duration begins, by the wall clock
   * @param macs the container's MAC addresses, as far as they are known
   */
  set(
    unit: string,
    addresses: readonly string[],
    duration: Millis,
    from: Millis,
    macs: readonly string[],
  ): Promise<void>
  remove(unit: string): Promise<void>
}

/** Linux limits an argument to 128 kB. */
const batchLengthMax = 64_000

const tableOf = (unit: string): string => `bridge rollcall_fence_${hash('sha256', unit).slice(0, 12)}`

/** nft applies all commands in one transaction. @param advice for an error that nft reports */
async function nft(commands: readonly string[], advice = ''): Promise<void> {
  const args = [`--net=${hostNetworkPath}`, 'nft', commands.join('; ')]
  await promisify(execFile)('nsenter', args).catch((cause: ExecFileException) => {
    const message = cause.signal
      ? `nft was ended by ${cause.signal}. If this continues, check the host's free memory, and report the output of "nft --version" on the host`
      : `${/^(?:Error: )?(.+)/m.exec(cause.stderr?.toString() ?? '')?.[1] ?? cause.code}${advice}`
    throw new Error(message, { cause })
  })
}

/**
 * The timeout of an element begins only when nft runs, so an nft that was held up would reopen the fence after a takeover. A deadline by the
 * wall clock prevents that. The timeout still applies if the wall clock is set back.
 *
 * Only the bridge's port identifies all frames of a container. Each start gives the container a new port, and since Docker 28 also a new MAC
 * address, which Docker announces by ARP. The kernel learns the port from these frames, so the fence also holds after a restart that this
 * process has missed.
 *
 * Declare sets with `typeof`: the nft of a Debian 12 host crashes on a set that a newer nft has declared with `type`.
 */
export function fenceCommands(...[unit, addresses, duration, from, macs]: Parameters<Fences['set']>): string[] {
  const table = tableOf(unit)
  // Start a new set when the addresses change. Another container may now use an old address, and the old set may contain its port.
  const ports = `ports_${hash('sha256', `${addresses}`).slice(0, 8)}`
  const chain = (name: string, rules: readonly string[], hook = ''): string[] => [
    `add chain ${table} ${name} ${hook}`,
    `flush chain ${table} ${name}`,
    ...rules.map((rule) => `add rule ${table} ${name} ${rule}`),
  ]
  const hooked = (hook: string, rules: readonly string[]): string[] =>
    chain(hook, rules, `{ type filter hook ${hook} priority -300; }`)
  const senders = [`arp saddr ip { ${addresses} }`, ...macs.map((mac) => `ether saddr ${mac}`), `iifname @${ports}`]
  const receivers = [`ip daddr { ${addresses} }`, ...macs.map((mac) => `ether daddr ${mac}`), `oifname @${ports}`]
  const guard = (match: string): string => `${match} goto gate`
  const timeout = duration === Infinity ? '' : ` timeout ${Math.floor(duration)}ms`
  const expires = duration > 0 && duration < Infinity
  return [
    `add table ${table}`,
    // With the index of a port instead of its name, a saved ruleset would not load after a reboot.
    `add set ${table} ${ports} { typeof iifname; flags dynamic, timeout; timeout 1d; }`,
    `add set ${table} lease { typeof meta mark; flags timeout; }`,
    `flush set ${table} lease`,
    // A timeout of 0 would mean that the element never expires.
    ...(duration < 10 ? [] : [`add element ${table} lease { 0${timeout} }`]),
    ...chain('gate', [
      // The key is 0 for every frame.
      'meta mark & 0 != @lease drop',
      ...(expires ? [`meta time >= ${Math.ceil((from + duration) / 1000)} drop`] : []),
    ]),
    ...hooked('prerouting', [
      // Match only veth ports, because the host's physical interface can also be attached to a bridge.
      ...senders.map((match) => `${match} iifname "veth*" update @${ports} { iifname }`),
      ...[`iifname @${ports}`, `ip saddr { ${addresses} }`].map(guard),
    ]),
    ...hooked('output', receivers.map(guard)),
    ...hooked('forward', receivers.map(guard)),
  ]
}

export const checkCommands: readonly string[] = [
  ...fenceCommands('check', ['192.0.2.1'], 1000, 0, ['02:00:00:00:00:01']),
  `delete table ${tableOf('check')}`,
]

/** Runs the transactions of one turn of the event loop together, because the start of nft costs more than its commands. */
export function batching(run: (commands: readonly string[]) => Promise<void>): typeof run {
  let open: { commands: string[]; count: number; result: Promise<void> } | undefined
  return (commands) => {
    if (open === undefined || open.commands.join().length > batchLengthMax) {
      const all: string[] = []
      const result = nextTurn().then(() => {
        if (open?.commands === all) open = undefined
        return run(all)
      })
      open = { commands: all, count: 0, result }
    }
    const batch = open
    batch.commands.push(...commands)
    batch.count++
    // The fault of one unit must not close the fences of the other units.
    return batch.result.catch((error) => (batch.count > 1 ? run(commands) : Promise.reject(error)))
  }
}

const batchedNft = batching(nft)

export const kernelFences: Fences = {
  check: () => nft(checkCommands, '. The fence requires Linux 5.4 and nftables on bridges'),
  set: (...args) => batchedNft(fenceCommands(...args)),
  remove: (unit) => nft([`add table ${tableOf(unit)}`, `delete table ${tableOf(unit)}`]),
}
