/** The rotation of a secured cluster's CA, gossip key and hosts' tokens, as the HTTP API reports it. */

/**
 * - `trusting`: every agent trusts both CAs, and has the new gossip key.
 * - `switching`: every agent takes a certificate of the new CA and new tokens, and encrypts with the new key.
 * - `switched`: the old tokens are still valid, so that programs can be given the new ones. The rotation rests here.
 * - `retiring`: the old CA, the old gossip keys and all earlier tokens of hosts end.
 */
export type RotationPhase = 'idle' | 'trusting' | 'switching' | 'switched' | 'retiring'

export interface RotationStatus {
  /** How many rotations have begun so far. */
  Number: number
  /** When the latest rotation began `switching`, in milliseconds since 1970, or 0. A new cluster that restores a snapshot repeats the numbers, but not this time. */
  SwitchedAt: number
  Phase: RotationPhase
  /** The members that have not completed the phase. `Reason` continues a sentence that begins with the member's name. */
  Waiting: { Node: string; Reason: string }[]
  /** The servers that were removed without leaving by themselves, and whose disks hold secrets that are still valid. */
  LostHosts: string[]
}

export const rotationPath = '/v1/rollcall/security/rotation'
