/** Reboots a host only while the other voters have a quorum, and while no other host is being upgraded or rebooted. */
import { fail } from 'rollcall-installer/lib/errors'
import { TurnLock } from 'rollcall-installer/lib/turn-lock'
import type { Server } from './host-machine.ts'

/** Once the leader has noticed that the host is down, the check of the quorum holds the other commands back. */
const lockSeconds = 120
const silence = 'its agent does not respond'

export class RebootTurn {
  readonly #host: Server
  readonly #lock: TurnLock

  constructor(host: Server) {
    this.#host = host
    this.#lock = new TurnLock((question, args) => host.machine.ask(question, args), {
      host: host.name,
      purpose: 'reboot',
      seconds: lockSeconds,
    })
  }

  /** Fails before any work is handed over in vain. Another holder of the lock is no obstacle yet. */
  async requireQuorum(): Promise<void> {
    const { name, machine } = this.#host
    const turn = await machine.ask('await-turn', { host: name, purpose: 'reboot' })
    const obstacle = turn === undefined ? silence : turn.state === 'blocked' && (await this.#quorumObstacle())
    if (obstacle) fail(`${name} was not rebooted: ${obstacle}`)
  }

  /** Tries once. Without an obstacle, the reboot must be the next request. @returns the obstacle */
  async take(): Promise<string | undefined> {
    const { name, machine } = this.#host
    const turn = await machine.ask('await-turn', { host: name, purpose: 'reboot' })
    if (turn === undefined) return silence
    if (turn.state === 'blocked') return turn.obstacle
    if (turn.state === 'needs-no-lock') return undefined
    if (!(await this.#lock.acquire())) return 'another host is being upgraded or rebooted'
    const obstacle = await this.#quorumObstacle()
    if (obstacle) await this.release()
    return obstacle
  }

  /** If the host is down, the lock expires instead. */
  release(): Promise<void> {
    return this.#lock.release()
  }

  async #quorumObstacle(): Promise<string | undefined> {
    const verdict = await this.#host.machine.ask('can-spare', { host: this.#host.name })
    return verdict === undefined ? silence : verdict.ok ? undefined : verdict.obstacle
  }
}
