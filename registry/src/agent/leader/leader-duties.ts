/**
 * The duties of the leader: the catalog has to show which members exist and are alive (`catalog-duties.ts`), and the Raft
 * configuration has to follow the servers that join and leave (`server-changes.ts`). Level-triggered: `duties` compares the
 * desired with the actual state as a whole, so running again is always safe.
 */
import { LeadershipLost, NotLeader, Stopped } from '../../errors.ts'
import { type FormatVersion, minimumFormat } from '../../format-versions.ts'
import type { Io } from '../../io/io.ts'
import type { AutopilotConfiguration, NodeName } from '../../model.ts'
import type { ServerChange, ServerId } from '../../raft/message.ts'
import type { Command, Result } from '../../store/command.ts'
import { foreignServers, type ServerDuty, type ServerSituation, serverDuty } from '../servers/server-changes.ts'
import { type CatalogSituation, catalogDuties } from './catalog-duties.ts'

type Duty = { log: string; command: Command } | ServerDuty

export interface Situation extends CatalogSituation, ServerSituation {
  /** The autopilot configuration from this server's options; written when the store has none yet. */
  initial: AutopilotConfiguration
  /** The level to raise the cluster to (`format-upgrade.ts`), if it is time. */
  nextFormat: FormatVersion | undefined
  /** Makes the token of `acl.tokens.initial_management`, if it is missing. */
  managementToken: Command | undefined
}

/** The duties, in order. Changes of the Raft configuration go one at a time, so only the first is listed. */
export function duties(situation: Situation): Duty[] {
  const change = serverDuty(situation).duty
  const first: Duty[] = situation.view.autopilot() === undefined ? [initialAutopilot(situation.initial)] : []
  const { managementToken, nextFormat } = situation
  if (managementToken !== undefined) {
    // Before autopilot, by which agents without that option know that the token is there (`awaitsFirstToken`).
    first.unshift({ log: 'created the token from acl.tokens.initial_management', command: managementToken })
  }
  // Before everything else: another agent may join while the rest is done.
  if (nextFormat !== undefined) first.unshift(higherFormat(nextFormat))
  // After a transfer, this server cannot write.
  if (change !== undefined && 'transferTo' in change) return [...first, ...catalogDuties(situation), change]
  return [...first, ...(change === undefined ? [] : [change]), ...catalogDuties(situation)]
}

const outdatedServersWarning = `the cluster accepts no writes until every running server supports data format level ${minimumFormat}; run "registry operator levels", and upgrade or stop the servers with a lower level`

function higherFormat(level: FormatVersion): Duty {
  return {
    log: `raised the data format level to ${level}`,
    command: { type: 'level.set', level },
  }
}

function initialAutopilot(configuration: AutopilotConfiguration): Duty {
  return {
    log: "initialized autopilot from this server's configuration",
    command: { type: 'autopilot.set', configuration, initial: true },
  }
}

interface LeaderDutiesOptions {
  io: Io
  situation: () => Promise<Situation>
  write: (command: Command) => Promise<{ result: Result }>
  change: (change: ServerChange) => Promise<unknown>
  /** Turns a failed member into one that left, for all agents. */
  forceLeave: (name: NodeName) => void
  transferLeadership: (to: ServerId) => Promise<unknown>
}

export class LeaderDuties {
  readonly #options: LeaderDutiesOptions
  /** Warnings that were logged: every run finds them again. */
  readonly #warned = new Set<string>()

  constructor(options: LeaderDutiesOptions) {
    this.#options = options
  }

  /**
   * Does all duties, also when one fails: a server that cannot be added must not delay the health of the others in the catalog.
   * Resolves to whether the Raft configuration was changed; the next change may follow then.
   * @throws the first failure
   */
  async run(): Promise<boolean> {
    const { io, situation, write, change, forceLeave, transferLeadership } = this.#options
    const failures: unknown[] = []
    let changed = false
    const now = await situation()
    for (const warning of [...foreignServers(now), ...serverDuty(now).waiting]) this.#warnOnce(warning)
    if ((now.nextFormat ?? now.view.level) < minimumFormat) {
      this.#warnOnce(outdatedServersWarning)
      return false
    }
    for (const duty of duties(now)) {
      try {
        if ('change' in duty) {
          io.log('info', 'consul', duty.log)
          await change(duty.change)
          changed = true
          continue
        }
        if ('forceLeave' in duty) {
          io.log('info', 'autopilot', duty.log)
          forceLeave(duty.forceLeave)
          continue
        }
        if ('transferTo' in duty) {
          io.log('info', 'consul', duty.log)
          await transferLeadership(duty.transferTo)
          continue
        }
        const { result } = await write(duty.command)
        if ('error' in result) this.#warnOnce(`catalog update rejected: ${duty.log}: ${result.error}`)
        else io.log('info', 'consul', duty.log)
      } catch (error) {
        if (error instanceof NotLeader || error instanceof LeadershipLost || error instanceof Stopped) throw error
        failures.push(error)
      }
    }
    if (failures.length > 0) throw failures[0]
    return changed
  }

  #warnOnce(message: string): void {
    if (this.#warned.size > 1000) this.#warned.clear()
    if (this.#warned.has(message)) return
    this.#warned.add(message)
    this.#options.io.log('warn', 'consul', message)
  }
}
