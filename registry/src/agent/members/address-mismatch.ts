/** Whether two members can reach each other at what they advertise, as far as the addresses themselves tell. */
import { isLoopback } from '../../lib/ip.ts'
import type { Address } from '../../model.ts'

const isWide = ({ host }: Address) => host.includes(':')

/** A warning for the log of `self`; undefined: the addresses look compatible. */
export function addressMismatch(self: Address, other: Address, name: string): string | undefined {
  if (isLoopback(other.host) && !isLoopback(self.host)) {
    return (
      `${name} advertises the loopback address ${other.host}, which other hosts cannot reach, while this ` +
      `agent advertises ${self.host}; start ${name} with a different -advertise address`
    )
  }
  if (isLoopback(self.host) && !isLoopback(other.host)) {
    return (
      `this agent advertises the loopback address ${self.host}, which other hosts cannot reach, while ` +
      `${name} advertises ${other.host}; start this agent with a different -advertise address`
    )
  }
  if (isWide(self) !== isWide(other)) {
    return (
      `${name} advertises ${other.host}, but this agent advertises ${self.host}; to mix IPv4 ` +
      'and IPv6, both agents must listen on both address families (-bind=::)'
    )
  }
  return undefined
}
