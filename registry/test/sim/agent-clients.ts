/** All clients of a simulated cluster. They use any agent, over HTTP and DNS, until the end of the run. */
import type { Millis } from '../../src/model.ts'
import { Backups } from './agent-backups.ts'
import type { ClientsOptions } from './agent-client-options.ts'
import { KeyUsers } from './agent-keys.ts'
import { LockUsers } from './agent-locks.ts'
import { ServiceUsers } from './agent-services.ts'
import { questions, Watch } from './agent-watches.ts'
import type { Station } from './agents.ts'

/** The number of roaming watches, besides one at each agent. */
const roamingWatches = 4

export class Clients {
  readonly #options: ClientsOptions
  readonly #keys: KeyUsers
  readonly #locks: LockUsers
  readonly #services: ServiceUsers
  readonly #backups: Backups
  readonly #watches: Watch[] = []
  #active = true
  #busy = 0

  constructor(options: ClientsOptions) {
    this.#options = options
    this.#keys = new KeyUsers(options)
    this.#locks = new LockUsers(options)
    this.#services = new ServiceUsers(options)
    this.#backups = new Backups(options, this.#keys.history)
  }

  /** @param restores snapshots are restored during the run: then no client relies on locks or on external registrations */
  begin({ restores }: { restores: boolean }): void {
    const { random, agents } = this.#options
    const users = random.between(2, 4)
    for (let user = 0; user < users; user++) this.#loop(400, () => this.#keys.use(`user ${user}`))
    this.#loop(100, () => this.#keys.useRivals())
    if (restores) this.#loop(5000, () => this.#backups.use())
    const lockers = this.#locks.names.slice(0, restores ? 0 : random.between(0, 3))
    for (const user of lockers) this.#loop(1000, () => this.#locks.use(user))
    if (lockers.length > 0) this.#loop(this.#locks.renewEvery, () => this.#locks.keepUp())
    for (const service of this.#services.cared) {
      this.#loop(6000, () => this.#services.careFor(service))
      this.#services.keepUp(service)
    }
    const outsiders = restores ? [] : this.#services.outsiders
    for (const outsider of outsiders) this.#loop(8000, () => this.#services.useOutsider(outsider))
    this.#loop(300, async () => this.#services.askDns())
    const names = [...agents.stations.keys()]
    for (const agent of names) this.#watch({ question: '/v1/health/service/web', agent, stale: true, roams: false })
    for (let each = 0; each < roamingWatches; each++) {
      const question = random.pick(questions)!
      this.#watch({ question, agent: random.pick(names)!, stale: random.chance(0.3), roams: random.chance(0.7) })
    }
  }

  /** Stops new changes. Services are still kept up, and long polls go on. */
  end(): void {
    this.#active = false
  }

  /** No client is waiting for an answer. */
  get idle(): boolean {
    return this.#busy === 0
  }

  get dnsAnswers(): number {
    return this.#services.dnsAnswers
  }

  get transactions(): number {
    return this.#keys.transactions
  }

  /** The number of restored snapshots. */
  get restored(): number {
    return this.#backups.restored
  }

  /** The number of acquired locks, and of sessions that the leader ended. */
  get locks(): { acquired: number; expired: number } {
    return this.#locks
  }

  get woken(): number {
    return this.#watches.reduce((sum, { answers }) => sum + answers, 0)
  }

  /** The agent has lost its disk. */
  wiped(agent: string): void {
    this.#services.wiped(agent)
  }

  /** Checks that a running or restarted agent has the registrations that it acknowledged. */
  checkLocal(station: Station): void {
    this.#services.checkLocal(station)
  }

  /** At the very end, checks that all acknowledged changes are there, and that every long poll has seen the final state. */
  async checkEnd(): Promise<string | undefined> {
    this.#services.checkOutsiders()
    this.#keys.checkHistory()
    this.#locks.checkHistory()
    const behind = await Promise.all(this.#watches.map((watch) => watch.behind()))
    return behind.find((each) => each !== undefined)
  }

  #watch(options: ConstructorParameters<typeof Watch>[1]): void {
    const watch = new Watch(this.#options, options)
    this.#watches.push(watch)
    void watch.run()
  }

  #loop(pause: Millis, act: () => Promise<void>): void {
    const { world, random, fail } = this.#options
    const step = () => {
      if (!this.#active) return
      this.#busy++
      act().then(
        () => {
          this.#busy--
          world.after(random.fraction() * pause, step)
        },
        (error) => fail(error),
      )
    }
    world.after(random.fraction() * pause, step)
  }
}
