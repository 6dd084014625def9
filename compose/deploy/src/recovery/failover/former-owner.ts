/** What the key says about the handovers of a host. */
import type { Ownership, Takeover } from 'registry/ownership'
import type { LostWritesRecord } from '../mirror/mirror-records.ts'

/** The index of the takeover if this host has handed a unit with data over in it; otherwise 0. */
export const handoverIndexOf = (host: string, takeover: Takeover | undefined): number =>
  takeover?.from === host && takeover.backupAt > 0 && takeover.loss === 0 ? takeover.index : 0

/** Undefined if the key has exactly these findings of the host. */
export function withLostWrites(
  ownership: Ownership,
  host: string,
  findings: readonly LostWritesRecord[],
): Ownership | undefined {
  const takeovers = ownership.takeovers.map((takeover): Takeover => {
    const found = findings.find(({ index }) => index === takeover.index)
    if (takeover.from !== host || found?.text === takeover.lostWrites?.text) return takeover
    return { ...takeover, lostWrites: found && { text: found.text, since: found.since } }
  })
  return takeovers.some((each, at) => each !== ownership.takeovers[at]) ? { ...ownership, takeovers } : undefined
}
