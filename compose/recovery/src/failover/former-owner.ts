/** What a host does about its earlier handovers, in any role. */
import type { Ownership, Takeover } from 'registry/ownership'
import type { LostWritesRecord } from '../host/mirror-records.ts'
import type { FailoverParts } from './failover-parts.ts'

/** Call at each tick. Compares the old data, and publishes the writes that the handover has lost. */
export function watchOldData(host: string, { plan, machine, key, steps, services }: FailoverParts): void {
  const isSteady = (): boolean => machine.isInForce && !key.current?.isStarting && !key.current?.isHandingOver
  const latest = key.current?.takeovers.find(({ from }) => from === host)
  if (!plan.hasMirror || latest === undefined || !isSteady()) return
  steps.attempt('checkOldData', async () => {
    const findings = await services.callWorker('checkOldData', plan.project, handoverIndexOf(host, latest))
    const ownership = key.current && withLostWrites(key.current, host, findings)
    if (ownership && isSteady()) await key.write({ ownership, index: key.index })
  })
}

/** The index of the takeover if this host has handed a unit with data over in it; otherwise 0. */
export const handoverIndexOf = (host: string, takeover: Takeover | undefined): number =>
  takeover?.from === host && takeover.backupAt > 0 && takeover.loss === 0 ? takeover.index : 0

/** Undefined if the key has exactly these findings of the host. */
function withLostWrites(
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
