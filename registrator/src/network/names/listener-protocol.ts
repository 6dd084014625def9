/**
 * Besides DNS, the listener answers one datagram of its own: `rollcall? DIGEST`, with `yes` or `no`. Another host asks with it whether both
 * have applied each other's containers. A probe from a container takes any reply as proof that no firewall is in the way. Pure.
 */
import type { HostEntry } from '../host-entries.ts'

/** Also the port that other hosts use, whichever port the listener has. */
export const defaultListenerPort = 8656

export const syncPrefix = 'rollcall? '

/** A short text that two hosts compute alike if each knows the other's current projects. Only accidental collisions matter. */
export function pairDigest(one: HostEntry['meta'], other: HostEntry['meta']): string {
  return [one, other].map(projectHash).sort().join()
}

/** FNV-1a. */
function projectHash(meta: HostEntry['meta'] = {}): string {
  const keys = Object.keys(meta).filter((key) => key.startsWith('projects-'))
  const text = keys
    .sort()
    .map((key) => meta[key])
    .join('')
  let hash = 0x811c9dc5
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193)
  return (hash >>> 0).toString(16)
}
