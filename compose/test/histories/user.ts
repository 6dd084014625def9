/** The user of one history: types commands, follows the advice of each refusal, and lets the model check each result. */
import assert from 'node:assert/strict'
import { Random } from '../../../registry/src/io/random.ts'
import { advisedCommands, offeredTimes } from '../advice.ts'
import type { ProjectFile } from '../project-file.ts'
import type { Container, Driver, Outcome } from './driver.ts'
import { KeptBackups } from './kept-backups.ts'
import { type Backup, Model, mountsOf, originOf } from './model.ts'
import { plannedTimes, RestoreRules } from './restore-rules.ts'

export const up = 'compose up -d --remove-orphans'

const describe = ({ service, host, image, interval, isRunning, mounts }: Container): string =>
  `${service} (${host} ${image} ${interval ?? 'off'}${isRunning ? '' : ' stopped'}) ${mounts.map(({ source, stamp }) => `${source}=${stamp}`).join(' ')}`

export class User<D extends Driver = Driver> {
  readonly driver: D
  readonly random: Random
  readonly model = new Model()
  readonly kept: KeptBackups = new KeptBackups(this)
  /** The history with all output. */
  readonly log: string[] = []
  /** How often each step and each kind of result has occurred. */
  readonly counts: Record<string, number> = {}
  file: ProjectFile = {}
  hosts = ['host1', 'host2', 'host3']
  hasTarget = false
  #names = 0

  constructor(driver: D, seed: number) {
    this.driver = driver
    this.random = new Random(seed)
    this.model.record([], 0, 0)
  }

  /** The containers that have data. */
  get containers(): Container[] {
    return this.model.present.containers.filter(({ mounts }) => mounts.length > 0)
  }

  pick<T>(items: readonly T[]): T {
    return this.random.pick(items) as T
  }

  newName(prefix: string): string {
    return `${prefix}${++this.#names}`
  }

  count(event: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1
  }

  /** Records a moment. @param began when the change began */
  observe(began: number, containers = this.driver.observe()): void {
    const { driver, model } = this
    driver.simulation?.skip(1000)
    this.log.push(`  moment ${model.moments.length}: ${containers.map(describe).join('; ')}`)
    model.record(containers, driver.simulation ? driver.now() : began, driver.now())
  }

  /** Gives each mount a new stamp. */
  write({ onlyEmpty = false } = {}): void {
    const { driver, model } = this
    const began = driver.now()
    const written = new Set<string>()
    for (const { service, host, mounts } of this.containers)
      for (const mount of mounts) {
        if (written.has(mount.source) || (onlyEmpty && mount.stamp)) continue
        written.add(mount.source)
        driver.write(service, { ...mount, stamp: model.write(mount, host, began) })
      }
    if (written.size > 0) this.observe(began)
  }

  async backups(): Promise<Backup[]> {
    const { driver, model } = this
    return model.backupsIn((await driver.type(`backup ls ${driver.project}`)).output, driver.hasFailover)
  }

  /**
   * Types a command until it succeeds.
   * @param mayBeImpossible whether a refusal may lack advice
   * @param followed the refusals whose advice has been followed
   */
  async achieve(line: string, mayBeImpossible = false, followed: string[] = []): Promise<void> {
    const { status, output, rules } = await this.type(line)
    if (status === 0) return
    const times = offeredTimes(output)
    const advice = adviceIn(output)
    const refusal = `"${line}" advises ${JSON.stringify([...advice, ...times])}`
    assert.ok(!followed.includes(refusal), `the advice leads in a circle:\n${[...followed, refusal].join('\n')}`)
    if (times.length > 0) {
      assert.ok(rules?.isAmbiguous, 'the command asks for --at, although no mount has had other data')
      this.count('questions for --at')
      advice[0] = `${line.startsWith('abandon') ? advice[0] : line} --at ${this.pick(times)}`
    }
    if (advice.length === 0) {
      this.count('impossible commands')
      return assert.ok(rules ? !rules.hasBackups : mayBeImpossible, `"${line}" fails without advice`)
    }
    this.count('followed refusals')
    for (const each of advice) await this.achieve(this.#withHost(each, output), false, [...followed, refusal])
    const isReplaced = line.startsWith('abandon') || advice.some((each) => each.split(' ')[0] === line.split(' ')[0])
    if (!isReplaced) await this.achieve(line, mayBeImpossible, [...followed, refusal])
  }

  /** Types a command once, and checks its effect. */
  async type(
    line: string,
    duringMigration?: () => Promise<void>,
  ): Promise<Outcome & { rules: RestoreRules | undefined }> {
    const { driver, model } = this
    const rules = /^restore|--restore|--with-data/.test(line)
      ? new RestoreRules(model, await this.backups(), line)
      : undefined
    const before = model.present
    let began = driver.now()
    driver.define(this.file, `version ${this.counts.restart ?? 0}`)
    this.log.push(`$ ${line}`)
    const migrate = async (): Promise<void> => {
      this.observe(began)
      await duringMigration?.()
      began = driver.now()
    }
    const { status, output } = await driver.type(line, duringMigration && migrate)
    this.log.push(`${output}${status ? `\nexit status ${status}` : ''}`.replace(/^/gm, '    '))
    const after = driver.observe()
    const hasChanged = (text: (container: Container) => unknown): boolean =>
      `${after.map(text)}` !== `${before.containers.map(text)}`
    if (rules && status === 0) {
      rules.checkChoice(output, after, began)
      this.count('checked restores')
      if (plannedTimes(output).size > 0) model.lastRestore = model.moments.length
    }
    if (status === 0 || hasChanged(describe)) rules?.checkResult(output, after)
    if (line.startsWith('compose up')) {
      if (hasChanged((each) => [each.service, each.image, mountsOf([each]).map(({ source }) => source)]))
        model.lastUp = { before: model.lastUp?.hasFailed ? model.lastUp.before : before, hasFailed: status !== 0 }
      else if (status === 0 && model.lastUp) model.lastUp.hasFailed = false
      if (status === 0 && model.missing.splice(0).length > 0) model.lastUp = undefined
    } else if (/^(rollback|abandon|compose down)/.test(line) || hasChanged(({ image }) => image))
      model.lastUp = undefined
    for (const { service, isRunning } of after) if (isRunning) model.stoppedServices.delete(service)
    this.observe(began, after)
    // Like a database, each service initializes an empty mount.
    this.write({ onlyEmpty: true })
    const planned = plannedTimes(output)
    for (const mount of mountsOf(this.containers))
      if (planned.has(mount.source)) model.newOrigins.delete(originOf(mount))
    return { status, output, rules }
  }

  /** Fills in a host that the refusal names, and on which the service does not run yet. */
  #withHost(line: string, refusal: string): string {
    const present = this.containers.find(({ service }) => line.includes(` ${service} `))?.host
    return line.replace('HOST', refusal.match(/host\d/g)?.findLast((host) => host !== present) ?? 'HOST')
  }
}

/** Leaves out the plan, the commands that change nothing, the removal of a lost host, and alternatives that begin with "If". */
function adviceIn(output: string): string[] {
  const refusal = output.replace(/^Warning: .*|^ {2}- If .*/gm, '')
  const commandsIn = (text: string): string[] =>
    [...new Set(advisedCommands(text))].filter((line) => !/^(backup ls|history|status|host remove)/.test(line))
  const unconditional = commandsIn(refusal.replace(/\bIf .*/g, ''))
  return (unconditional.length > 0 ? unconditional : commandsIn(refusal)).map((line) =>
    line === 'compose up -d' ? up : line,
  )
}
