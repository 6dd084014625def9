/**
 * The rules for the earlier backups: each backup that `backup ls` lists has the content of its moment, does not vanish without a reason,
 * and survives the loss of the data's host unless `status` says otherwise. Real hosts are too slow for these checks.
 */
import assert from 'node:assert/strict'
import { type Backup, named } from './model.ts'
import type { User } from './user.ts'

const hour = 3_600_000
const exposure = /The copy on another host|only on the host that has/

const titleOf = ({ service, time }: Backup): string => `the backup of ${service} from ${time}`
const has = (backups: Backup[], wanted: Backup): boolean => backups.some((each) => titleOf(each) === titleOf(wanted))

export class KeptBackups {
  readonly #user: User
  /** The result of the last check, without the backups that a fault may have destroyed since. */
  #listed: Backup[] = []
  /** The time of each service's first backup. */
  readonly #firsts = new Map<string, string>()
  /** A backup is read again when its places change. */
  readonly #fetched = new Set<string>()

  constructor(user: User) {
    this.#user = user
  }

  /** The listed backups that only the host with their data has. */
  get exposed(): Backup[] {
    return this.#listed.filter(({ service, places }) => {
      const { host, interval } = named(this.#user.containers, service) ?? {}
      return interval && places.every((place) => place === host)
    })
  }

  /** @returns the listed backups */
  async check(): Promise<Backup[]> {
    if (!this.#user.driver.simulation) return []
    const listed = await this.#user.backups()
    for (const backup of this.#lasting()) assert.ok(has(listed, backup), `${titleOf(backup)} has vanished`)
    this.#listed = listed
    for (const { service, time } of listed.toReversed()) if (!this.#firsts.has(service)) this.#firsts.set(service, time)
    for (const backup of listed) await this.#checkContent(backup)
    await this.#checkStatus()
    return listed
  }

  /** Also reads the backups that were read before. */
  checkAll(): Promise<Backup[]> {
    this.#fetched.clear()
    return this.check()
  }

  /** Call when a fault or the user destroys backups. By default, any backup may be gone. */
  excuse(mayBeGone: (backup: Backup) => boolean = () => true): void {
    this.#listed = this.#listed.filter((each) => !mayBeGone(each))
  }

  /** Call when the host is lost, right after `check`. */
  excuseHost(host: string): void {
    this.excuse(({ places }) => places.every((place) => place === host))
  }

  /** Call before the host runs out of room, right after `check`. The first backup of each service and the newest three must stay. */
  excuseDense(host: string): void {
    const onHost = this.#listed.filter(({ places }) => places.includes(host))
    const dense = [...Map.groupBy(onHost, ({ service }) => service).values()].flatMap((own) => own.slice(3))
    this.excuse((each) => dense.includes(each) && this.#firsts.get(each.service) !== each.time)
  }

  /** No history lasts a month, so the first backup of each service stays, besides the backups of the last hour. */
  #lasting(): Backup[] {
    const now = this.#user.driver.now()
    return this.#listed.filter(
      (each) => this.#firsts.get(each.service) === each.time || now - each.moments[0]!.from < hour,
    )
  }

  async #checkContent(backup: Backup): Promise<void> {
    const { service, time, places, moments } = backup
    const key = `${titleOf(backup)} on ${places}`
    if (this.#fetched.has(key)) return
    this.#fetched.add(key)
    const stamps = await this.#user.driver.simulation!.fetch(service, time)
    const textOf = (entries: string[][]): string => `${entries.map((each) => each.join('=')).sort()}`
    const expected = moments.flatMap(({ containers }) => {
      const { mounts } = named(containers, service) ?? {}
      return mounts ? textOf(mounts.map(({ target, stamp }) => [target, stamp])) : []
    })
    const actual = textOf(Object.entries(stamps))
    assert.ok(expected.includes(actual), `${key} has ${actual}; expected ${expected.join(' or ')}`)
    this.#user.count('fetched backups')
  }

  async #checkStatus(): Promise<void> {
    if (this.exposed.length === 0) return
    const { Backups } = await this.#user.driver.simulation!.status()
    for (const [service, exposed] of Map.groupBy(this.exposed, (each) => each.service)) {
      // The history of a service without backups of its own counts towards another service.
      const isRetired = this.#user.log.some((line) => line.includes(` ${service} gets no more backups`))
      const isItsRow = ({ Service, Text }: (typeof Backups)[number]): boolean =>
        isRetired ? exposure.test(Text) : Service === `shop-${service}`
      const { Status, Text = '' } = Backups.find(isItsRow) ?? {}
      const fault = `only the host with the data has ${titleOf(exposed[0]!)}, but status says "${Text}"`
      assert.ok(Status !== 'passing' && exposure.test(Text), fault)
      const [, reach] = /The copy on another host reaches back to (\S+ \S+)/.exec(Text) ?? []
      const safe = this.#listed.filter((each) => each.service === service && !exposed.includes(each))
      if (reach && !isRetired && Object.keys(this.#user.model.clockErrors).length === 0)
        assert.ok(
          safe.some(({ time }) => Date.parse(time) <= Date.parse(`${reach}Z`)),
          fault,
        )
      this.#user.count('exposed histories')
    }
  }
}
