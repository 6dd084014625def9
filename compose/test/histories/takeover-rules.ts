/** The rules for one power cut: what `status` has said about the loss of the host must come true. */
import assert from 'node:assert/strict'
import type { LossEffect } from 'registry/overview'
import type { Takeover } from 'registry/ownership'
import type { Container } from './driver.ts'
import type { FailoverDriver } from './failover-driver.ts'
import { contains, type Model, type Moment, mountsOf, named } from './model.ts'

/** In seconds. An owner that is cut off, but still has power, writes for this long. A promise for a mirror includes that time. */
const lastPromise = 15

/** A job without data belongs to no unit, and a stopped service without data has no armed standby. */
const isProtected = ({ mounts, isRunning }: Container): boolean => isRunning || mounts.length > 0

/** What no takeover, handover or reboot may change. */
export const versionsOf = (containers: Container[]): string[] =>
  containers
    .filter(isProtected)
    .map(
      ({ service, image, isRunning, mounts }) =>
        `${service} ${image} ${isRunning ? 'running' : 'stopped'} ${mounts.map(({ source }) => source).sort()}`,
    )

export class TakeoverRules {
  readonly #model: Model
  readonly #driver: FailoverDriver
  readonly #host: string
  readonly #effects: LossEffect[]
  readonly #cutAt: number
  readonly #lost: Container[]

  /** Call before the power cut. */
  constructor(model: Model, driver: FailoverDriver, host: string, effects: LossEffect[]) {
    this.#model = model
    this.#driver = driver
    this.#host = host
    this.#effects = effects
    this.#cutAt = driver.now()
    this.#lost = model.present.containers.filter((each) => each.host === host)
    for (const { service, isRunning } of this.#lost)
      assert.ok(!isRunning || this.#effectOn(service), `status omits that ${service} runs on ${host}`)
  }

  /** Call each second while the host is down. @returns whether all running services of the host run again */
  checkProgress(containers: Container[], seconds: number): boolean {
    const results = this.#lost.map(({ service, isRunning }) => {
      const { Outcome, Text = '', RecoverySeconds = Infinity } = this.#effectOn(service) ?? {}
      const successor = named(containers, service)
      if (successor?.isRunning) {
        assert.ok(isRunning, `${service} was stopped, and runs again`)
        const isAnnounced = Outcome === 'uncertain' || (Outcome === 'fails-over' && Text.includes(successor.host))
        assert.ok(isAnnounced, `${service} runs on ${successor.host}, but status said that it ${Text}`)
      } else
        assert.ok(seconds < RecoverySeconds, `${service} does not run after the promised ${RecoverySeconds} seconds`)
      return !isRunning || successor?.isRunning
    })
    return results.every(Boolean)
  }

  /**
   * Checks the images and the data, and updates the model's data.
   * @param report what the hosts say about their last takeover
   * @returns whether another host has the data now
   */
  checkResult(after: Container[], report: Takeover | undefined): boolean {
    const model = this.#model
    const moved = after.filter(({ service, host }) => host !== this.#host && named(this.#lost, service))
    const members = moved.filter(({ mounts }) => mounts.length > 0)
    const expected = this.#lost.filter(({ service, mounts }) =>
      mounts.length > 0 ? members.length > 0 : named(moved, service),
    )
    assert.deepEqual(versionsOf(moved), versionsOf(expected))
    if (members.length === 0) return false
    const { host } = members[0]!
    assert.ok(
      members.every((each) => each.host === host),
      'the members are on several hosts',
    )
    const moment = this.#momentOf(members)
    this.#checkReport(report ?? assert.fail('the hosts report no takeover'), moment, members)
    for (const { source, stamp } of mountsOf(this.#lost)) model.oldData.push({ source, stamp, host: this.#host })
    const isMounted = (inner: string): boolean => mountsOf(members).some(({ source }) => contains(source, inner))
    model.destroy(isMounted)
    for (const [source, { stamp }] of moment.data) if (isMounted(source)) model.data.set(source, { stamp, host })
    return true
  }

  #momentOf(members: Container[]): Moment {
    const { moments, lastRestore } = this.#model
    const mounts = mountsOf(members)
    const moment =
      moments.findLast(({ data }) => mounts.every(({ source, stamp }) => stamp === (data.get(source)?.stamp ?? ''))) ??
      assert.fail(`no moment had ${mounts.map(({ source, stamp }) => `${source}=${stamp}`).join(' ')}`)
    const loss = (this.#cutAt - moment.until) / 1000
    assert.ok(moment.index >= lastRestore, `the data is from moment ${moment.index}, before the last restore or update`)
    for (const { service, image } of members) {
      const { DataLossSeconds = Infinity } = this.#effectOn(service) ?? {}
      assert.ok(loss <= DataLossSeconds, `${service} has lost ${loss} seconds; status promised ${DataLossSeconds}`)
      const writer = named(moment.containers, service)?.image ?? image
      assert.equal(image, writer, `${service} has ${image}, but ${writer} wrote its data`)
    }
    return moment
  }

  /** The data is at least as new as the report says, and the report is within the promise. */
  #checkReport({ backupAt, loss }: Takeover, moment: Moment, members: Container[]): void {
    assert.ok(backupAt < moment.until, `the data is from moment ${moment.index}, but the hosts report a later time`)
    assert.ok(loss >= this.#cutAt - backupAt, `the hosts report a loss of only ${loss} ms`)
    const age = this.#driver.secondsBetween(backupAt, this.#cutAt)
    for (const { service } of members) {
      const { DataLossSeconds = Infinity, FromMirror } = this.#effectOn(service) ?? {}
      assert.ok(
        !FromMirror || age + lastPromise <= DataLossSeconds,
        `the data of ${service} was ${age} seconds old; status promised ${DataLossSeconds - lastPromise} and the last promise`,
      )
    }
  }

  #effectOn(service: string): LossEffect | undefined {
    return this.#effects.find(({ Subject }) => Subject === `shop-${service}`)
  }
}
