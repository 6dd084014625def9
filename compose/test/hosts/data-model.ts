/** What must remain of a database, and of its first backup, while hosts come and go. Only the loss of a host may cost any of it. */
import assert from 'node:assert/strict'
import { arrivalsOn } from '../passed-histories.ts'
import type { HostBench } from './host-bench.ts'

export type Protection = 'none' | 'backups' | 'failover'

export class DataModel {
  /** Whether a plan has said that data without a backup is lost. */
  hasConsent = false
  readonly #bench: HostBench
  readonly #protection: Protection
  #writes = 0
  /** The hosts that were lost since the last write. */
  readonly #lost = new Set<string>()
  /** Whether the lost hosts had all copies of the last write. */
  #isDataLost = false
  /** The ID of the oldest backup that no loss has taken. */
  #oldBackup: string | undefined
  #lastBackup: string | undefined

  constructor(bench: HostBench, protection: Protection) {
    this.#bench = bench
    this.#protection = protection
  }

  get host(): string | undefined {
    return this.#bench.find('db')?.host
  }

  /** `up` refuses a backup that no other host can receive. */
  get hostsMin(): number {
    return this.#protection === 'backups' ? 2 : 1
  }

  hasLost(name: string): boolean {
    return this.#lost.has(name)
  }

  async deploy(): Promise<void> {
    const bench = this.#bench
    if (this.#protection === 'failover') bench.settings = { failover: true, 'takeover-after': '20s', backup: '7d' }
    const backup = this.#protection === 'backups' ? '7d' : undefined
    await bench.apply({ db: { image: 'db:1', volumes: ['rows:/rows'], ...(backup && { backup }) }, web: {} })
  }

  /** Writes a row, and makes a backup if there is another host. */
  async write(): Promise<void> {
    const bench = this.#bench
    this.#lost.clear()
    this.#isDataLost = false
    this.hasConsent = false
    bench.writeFile('db', '/rows/file', `write ${++this.#writes}`)
    this.#lastBackup = undefined
    if (this.#protection === 'none' || bench.membership.servers.length < 2) return
    const before = this.#backups()
    await bench.during(bench.expect('backup now shop'))
    this.#lastBackup = this.#backups().find((id) => !before.includes(id))
    this.#oldBackup ??= this.#lastBackup
    // A takeover from the mirror would lose the row otherwise.
    if (this.#protection === 'failover') await bench.pass(12)
  }

  /** Call before the host's power is cut. */
  lose(name: string): void {
    const hasData = this.#bench
      .engineOf(name)
      .containers.some(({ Labels }) => Labels['com.docker.compose.service'] === 'db')
    this.#lost.add(name)
    const remaining = this.#backups(name)
    if (hasData && !remaining.includes(this.#lastBackup!)) this.#isDataLost = true
    if (!remaining.includes(this.#oldBackup!)) this.#oldBackup = undefined
  }

  notePlan(plan: string): void {
    this.hasConsent ||= /NO BACKUP/.test(plan)
  }

  async check(): Promise<void> {
    const bench = this.#bench
    for (let seconds = 0; seconds < 60 && !bench.find('db')?.container.isRunning; seconds++) await bench.pass(1)
    const row = bench.find('db') && bench.readFile('db', '/rows/file')
    if (row !== `write ${this.#writes}`) {
      assert.ok(this.#isDataLost, `expected write ${this.#writes}, found ${row}`)
      if (row === undefined) assert.ok(this.hasConsent, 'the plan has not said that the data has no backup')
      await bench.during(bench.expect('compose up -d'))
    }
    assert.equal(bench.stateOf('db'), 'db:1 running')
    assert.equal(bench.stateOf('web'), 'app:1 running')
    if (this.#oldBackup) assert.ok(this.#backups().includes(this.#oldBackup), 'the oldest backup is gone')
  }

  /** On the members. */
  #backups(except = ''): string[] {
    const hosts = [...this.#bench.membership.members.keys()].filter((name) => name !== except)
    return hosts.flatMap((name) => Object.keys(arrivalsOn(this.#bench, name)))
  }
}
