/** The rules for one `restore`, `abandon --restore` or `rollback --with-data`: the plan must choose the right backups, and must come true. */
import assert from 'node:assert/strict'
import { type Container, type Mount, sourceOf } from './driver.ts'
import { type Backup, contains, type Model, type Moment, mountsOf, named, originOf } from './model.ts'

const day = 86_400_000

export const sourcesIn = (text: string): string[] => (text.match(/(?<=the (volume|path) )[\w/-]+/g) ?? []).map(sourceOf)
const isSameData = (one: Mount, other: Mount): boolean =>
  one.source === other.source && originOf(one) === originOf(other)

/** The time to which the plan returns each source. */
export function plannedTimes(output: string): Map<string, string> {
  const lines = [...output.matchAll(/Return (.*?) to the backup from (\S+Z)/g)]
  return new Map(lines.flatMap(([, titles = '', time = '']) => sourcesIn(titles).map((source) => [source, time])))
}

export class RestoreRules {
  readonly #model: Model
  readonly #backups: Backup[]
  readonly #at: string | undefined
  readonly #isRollback: boolean
  /** The moment before the `up` that is being undone. */
  readonly #limit: Moment | undefined
  /** The containers whose data must return. */
  readonly #scope: Container[]

  /** Call before the command. */
  constructor(model: Model, backups: Backup[], line: string) {
    const words = line.split(' ')
    this.#model = model
    this.#at = /--at (\S+)/.exec(line)?.[1]
    this.#isRollback = words[0] === 'rollback'
    this.#limit = this.#isRollback ? model.lastUp?.before : undefined
    this.#backups = backups.filter(({ moments }) => moments.at(-1)!.index <= (this.#limit?.index ?? Infinity))
    const service = words.find((word) => /^s\d+$/.test(word))
    const candidates = this.#isRollback
      ? (this.#limit?.containers ?? [])
      : words[0] === 'abandon'
        ? model.missing.filter(({ host }) => words.includes(host))
        : model.project
    this.#scope = candidates.filter((each) => (service ? each.service === service : each.interval))
  }

  /** Whether a refusal must show a way to the data. */
  get hasBackups(): boolean {
    return mountsOf(this.#scope).some((mount) => this.#backupsOf(mount).length > 0)
  }

  /** Whether the command may ask for `--at`. */
  get isAmbiguous(): boolean {
    const all = mountsOf(this.#model.moments.flatMap(({ containers }) => containers))
    return all.some(
      (one) => one.stamp && all.some((other) => other.stamp && one.target === other.target && !isSameData(one, other)),
    )
  }

  /** Checks that the plan has come true, and updates the model's data. */
  checkResult(output: string, after: Container[]): void {
    const model = this.#model
    const times = plannedTimes(output)
    const timeOf = (source: string): string | undefined =>
      times.get(source) ?? [...times].find(([outer]) => contains(outer, source))?.[1]
    for (const source of model.data.keys()) if (timeOf(source)) model.data.delete(source)
    for (const [outer, time] of times)
      for (const [source, each] of model.momentsAt(time)[0]?.data ?? [])
        if (contains(outer, source)) model.data.set(source, each)
    for (const container of after) {
      const { service, host, mounts, isRunning } = container
      for (const { source, target, stamp } of mounts) {
        const time = timeOf(source)
        if (time === undefined) {
          if (stamp !== '') continue
          const isAnnounced = (output.match(/No backup has .* empty/g) ?? [])
            .flatMap(sourcesIn)
            .some((each) => contains(each, source))
          assert.ok(isAnnounced, `${source} is empty, and the plan does not say so`)
          model.destroy((each, formerHost) => each === source && formerHost !== host)
          continue
        }
        const stamps = model.momentsAt(time).map(({ containers, data }) => {
          const mounted = mountsOf(containers).find((each) => each.target === target)
          return (mounted ?? data.get(source))?.stamp ?? ''
        })
        assert.ok(stamps.includes(stamp), `${source} has "${stamp}", but had "${stamps.join('" or "')}" at ${time}`)
        if (!times.has(source)) assert.ok(output.includes(source.slice(1)), `the plan omits that ${source} goes back`)
        model.data.set(source, { stamp, host })
      }
      if (!this.#isRollback)
        this.#checkImage(
          container,
          mounts.flatMap(({ source }) => times.get(source) ?? []),
          output,
        )
      if (model.stoppedServices.has(service)) assert.ok(!isRunning, `${service} was stopped, and runs again`)
      else if (named(model.project, service)?.isRunning) assert.ok(isRunning, `${service} no longer runs`)
    }
  }

  /** Checks the choice of a command that has succeeded. Call before `checkResult`. */
  checkChoice(output: string, after: Container[], now: number): void {
    const times = plannedTimes(output)
    if (this.#limit) this.#checkRollback(this.#limit, times, after, output)
    if (this.#at) return void assert.ok([...times.values()].includes(this.#at), `nothing returns to ${this.#at}`)
    const mounts = mountsOf(this.#scope)
    for (const group of Map.groupBy(mounts, (mount) => this.#groupOf(mount)).values()) {
      const covered = group.filter((mount) => this.#choicesFor(mount).length > 0)
      const complete = this.#backups.filter(({ time }) =>
        covered.every((mount) => this.#choicesFor(mount).some((each) => each.time === time)),
      )
      for (const mount of covered.filter((each) => this.#backupsOf(each).length > 0)) {
        const { source } = mount
        const time = times.get(source) ?? assert.fail(`${source} has a backup, and does not return`)
        const candidates = complete.length > 0 ? complete : this.#backupsOf(mount)
        const newest = Math.max(...candidates.map(({ moments }) => moments[0]!.index))
        const chosen =
          this.#model.momentsAt(time).at(-1)?.index ?? assert.fail(`this cluster made no backup at ${time}`)
        assert.ok(chosen >= newest, `${source} returns to moment ${chosen}, but moment ${newest} has a backup`)
        assert.ok(
          mountsOf(after).some((each) => isSameData(each, mount)),
          `no container has the data of ${source}`,
        )
        const isNew = now - (this.#model.newOrigins.get(originOf(mount)) ?? 0) < day
        if (isNew && !this.#isRollback)
          assert.ok(
            this.#formerBackupsOf(mount).length === 0,
            `${source} is a new replacement, and the command did not ask`,
          )
      }
      const chosenTimes = new Set(covered.flatMap(({ source }) => times.get(source) ?? []))
      if (complete.length > 0 && covered.length === group.length)
        assert.ok(chosenTimes.size <= 1, `one backup has all data, but it returns to ${[...chosenTimes]}`)
    }
    for (const mount of this.#isRollback ? [] : mounts.filter((each) => this.#formerBackupsOf(each).length > 0))
      assert.ok(
        mountsOf(after).some(({ source, target }) => target === mount.target && times.has(source)),
        `the former data of ${mount.source} has a backup, and does not return`,
      )
  }

  #checkRollback(limit: Moment, times: Map<string, string>, after: Container[], output: string): void {
    const versionsOf = (containers: Container[]): string[] =>
      containers
        .flatMap(({ service, image, mounts }) => mounts.map(({ source }) => `${service} ${image} ${source}`))
        .sort()
    // A restore can change the image without storing a revision. A rollback then uses the revision's image, and its plan must name both images.
    const expected = limit.containers.map((each) => {
      const { service, image } = each
      const replaced = this.#model.replacedImages.get(`${service} ${image}`)
      const isAnnounced = output.includes(
        `${service} gets the image ${replaced}, but the backup was made with ${image}`,
      )
      return replaced && isAnnounced ? { ...each, image: replaced } : each
    })
    assert.deepEqual(versionsOf(after), versionsOf(expected))
    for (const [source, time] of this.#at ? [] : times)
      assert.ok(
        this.#model.momentsAt(time)[0]!.index <= limit.index,
        `${source} returns to a backup from after the up began`,
      )
  }

  #checkImage({ service, host, image }: Container, times: string[], output: string): void {
    const before = named(this.#model.present.containers, service)
    const former = named(this.#model.project, service)?.image ?? image
    if (former !== image) this.#model.replacedImages.set(`${service} ${image}`, former)
    const writers = times
      .flatMap((time) => this.#model.momentsAt(time))
      .flatMap(({ containers }) => named(containers, service)?.image ?? [])
    if (before?.host === host) assert.equal(image, before.image, `${service} has changed its image in place`)
    if (writers.length === 0 || writers.includes(image)) return
    const message = `${service} has ${image}, but ${writers[0]} wrote its data`
    assert.ok(before?.host === host, message)
    if (named(this.#scope, service))
      assert.ok(
        writers.some((each) => output.includes(each)),
        `${message}, and the plan does not say so`,
      )
  }

  /** Data belongs to the host that has last backed it up, and shared data has the shorter interval. */
  #groupOf(mount: Mount): string {
    const { source } = mount
    const [last] = this.#choicesFor(mount).sort((one, other) => other.moments[0]!.index - one.moments[0]!.index)
    const host = last && named(last.moments[0]!.containers, last.service)?.host
    const users = this.#scope.filter(({ mounts }) => mounts.some((each) => each.source === source))
    return `${host} ${users.some(({ interval }) => interval === '1m')}`
  }

  /** Data without a backup gets what was behind its mount before, except in a rollback. */
  #choicesFor(mount: Mount): Backup[] {
    const own = this.#backupsOf(mount)
    return own.length > 0 || this.#isRollback ? own : this.#formerBackupsOf(mount)
  }

  /** The backups that certainly have this data. */
  #backupsOf(mount: Mount): Backup[] {
    return this.#backupsWith((_service, each) => isSameData(each, mount))
  }

  /** The backups of other data that was behind this mount. */
  #formerBackupsOf(mount: Mount): Backup[] {
    const isSameMount = (service: string, { source, target }: Mount): boolean =>
      source === mount.source || (target === mount.target && named(this.#scope, service) !== undefined)
    const isFormer = (each: Mount): boolean => each.stamp !== '' && Number(originOf(each)) < Number(originOf(mount))
    return this.#backupsWith((service, each) => isSameMount(service, each) && isFormer(each))
  }

  #backupsWith(isWanted: (service: string, mount: Mount) => boolean): Backup[] {
    return this.#backups.filter(({ service, moments }) =>
      moments.every(({ containers }) => named(containers, service)?.mounts.some((mount) => isWanted(service, mount))),
    )
  }
}
