/**
 * Makes this host accept packets for a provider's floating IP, which an entry hook moves. Every entry host keeps the address, so a
 * takeover changes nothing on the hosts. Needs the host's network and NET_ADMIN.
 */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { parseIpv4 } from 'registry/ip'
import type { Millis } from 'registry/model'
import { type EntryContext, repeat } from './context.ts'

/** Tells this program's address from an address that someone else has configured, also after this program was killed. */
const label = 'lo:rollcall'
/** A network manager may remove the addresses that it does not know. */
const repairInterval: Millis = 5_000

const ipAddress = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)('ip', ['-oneline', '-4', 'address', ...args])).stdout

export async function holdAddress(context: Pick<EntryContext, 'log' | 'signal'>, address: string): Promise<void> {
  if (parseIpv4(address) === undefined)
    throw new Error(
      `expected an IPv4 address such as 203.0.113.50, received "${address}"; correct FLOATING_IP in the hook's settings`,
    )
  const range = `${address}/32`
  async function add(): Promise<Millis> {
    // With this scope, the host never chooses the address as the source of a connection to another machine.
    if ((await ipAddress('show', 'dev', 'lo', 'to', range)) === '')
      await ipAddress('add', range, 'dev', 'lo', 'scope', 'host', 'label', label)
    return repairInterval
  }
  await add()
  context.log('info', `this host accepts packets for ${address}`)
  await repeat(context, `add ${address} to the interface lo`, add)
  await ipAddress('flush', 'dev', 'lo', 'to', range, 'label', label)
}
