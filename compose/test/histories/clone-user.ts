/** The user of a history with clones: types their commands with faults, follows the messages, and remembers what each clone must hold. */
import assert from 'node:assert/strict'
import { advisedCommands } from '../advice.ts'
import type { BenchDriver } from './bench-driver.ts'
import { checkPlan, checkProduction, filledTimes, tracesOf } from './clone-rules.ts'
import type { Fault } from './cluster-probe.ts'
import type { Container, Outcome } from './driver.ts'
import { mountsOf, named } from './model.ts'
import { User } from './user.ts'

interface Clone {
  host: string
  containers: Container[]
  /** How often the host had got an empty disk when the clone was made. */
  reinstallations: number
}

export interface CloneOutcome extends Outcome {
  failedRequest?: string
  /** Whether a warning says that a fault has led to other backups or services. */
  isDegraded?: boolean
}

export const testClone = 'shop-backup-test'

const removalOf = (name: string): string => `compose -p ${name} down -v`
const warningsIn = (output: string): string => output.match(/^Warning: .*/gm)?.join('\n') ?? ''

export class CloneUser<D extends BenchDriver = BenchDriver> extends User<D> {
  readonly clones = new Map<string, Clone>()

  /** The clones whose hosts still have their disks. */
  get intactClones(): string[] {
    return [...this.clones].flatMap(([name, { host, reinstallations }]) =>
      this.hosts.includes(host) && this.#reinstallationsOf(host) === reinstallations ? name : [],
    )
  }

  /** Nothing but its own commands changes a clone. */
  checkClones(): void {
    for (const name of this.intactClones)
      assert.deepEqual(this.driver.observe(name), this.clones.get(name)!.containers, `the clone ${name} has changed`)
  }

  /** @param words follow the two names @param check gets the new clone, unless a warning has announced other data */
  async makeClone(
    name: string,
    words: string[],
    check: (clone: Container[]) => void,
    fault?: Fault,
  ): Promise<CloneOutcome> {
    const outcome = await this.#complete(['clone shop', name, ...words].join(' '), name, fault)
    assert.equal(outcome.status, 0, `cannot make the clone ${name}`)
    await this.#accept(name, outcome, [], check)
    return outcome
  }

  /** Like `makeClone`. The former data must be set aside, and the containers that ran must run again. */
  async replaceData(
    name: string,
    words: string[],
    check: (clone: Container[]) => void,
    fault?: Fault,
  ): Promise<CloneOutcome> {
    const before = this.clones.get(name)!.containers
    const hasContainers = this.driver.observe(name).length > 0
    const outcome = await this.#complete(['clone --replace --yes shop', name, ...words].join(' '), name, fault)
    assert.equal(outcome.status, 0, `cannot replace the data of ${name}`)
    const after = this.driver.observe(name)
    const inventory = await this.driver.probe.inventory()
    const stamps = [...inventory].flatMap(([title, content]) => (title.endsWith('/stamp') ? content : []))
    for (const { source, stamp } of mountsOf(before))
      assert.ok(stamps.includes(stamp), `the former data of ${source} in ${name} is gone`)
    for (const { service, image, isRunning } of hasContainers ? before : []) {
      assert.equal(named(after, service)?.image, image, `${service} has another image in ${name}`)
      assert.ok(named(after, service)!.isRunning || !isRunning, `${service} no longer runs in ${name}`)
    }
    await this.#accept(name, outcome, before, check)
    return outcome
  }

  async deleteClone(name: string, fault?: Fault): Promise<CloneOutcome> {
    this.clones.delete(name)
    const outcome = await this.#complete(removalOf(name), name, fault)
    assert.equal(outcome.status, 0, `cannot delete the clone ${name}`)
    await this.#checkDeletion(name)
    return outcome
  }

  /** @param check gets the test's clone, unless the test has a fault */
  async testBackup(check: (clone: Container[]) => void, fault?: Fault): Promise<CloneOutcome> {
    const { driver } = this
    let clone: Container[] = []
    const noteClone = (request: string): void => {
      if (request.startsWith('DELETE /containers/') && clone.length === 0) clone = driver.observe(testClone)
    }
    const test = (): Promise<CloneOutcome> => this.#complete('backup test shop', testClone, fault)
    const outcome = await (fault ? test() : driver.probe.watch(noteClone, test))
    assert.equal(outcome.status, 0, 'the backup fails its test')
    await this.#checkDeletion(testClone)
    if (fault) return outcome
    checkPlan(this.model, outcome.output, [], clone)
    check(clone)
    return outcome
  }

  /** Types a command of a clone once, and checks that production and the other clones stay as they are. */
  async typeFor(name: string, line: string, fault?: Fault): Promise<CloneOutcome> {
    const { driver } = this
    const before = await driver.probe.inventory()
    this.log.push(`$ ${line}`)
    const outcome: CloneOutcome = await (fault
      ? driver.probe.interrupt(fault, () => driver.type(line))
      : driver.type(line))
    const { status, output, failedRequest } = outcome
    if (failedRequest) this.log.push(`  ${fault?.kind} at request ${fault?.position}: ${failedRequest}`)
    this.log.push(`${output}${status ? `\nexit status ${status}` : ''}`.replace(/^/gm, '    '))
    checkProduction(before, await driver.probe.inventory(), name)
    for (const other of this.intactClones.filter((each) => each !== name))
      assert.deepEqual(driver.observe(other), this.clones.get(other)!.containers, `the clone ${other} has changed`)
    return outcome
  }

  /** After a fault, follows the messages, and repeats the command. A killed command shows no message. */
  async #complete(line: string, name: string, fault: Fault | undefined): Promise<CloneOutcome> {
    const first = await this.typeFor(name, line, fault)
    const { failedRequest } = first
    if (failedRequest === undefined) return first
    this.count('interrupted commands of clones')
    const follow = async (advice: string): Promise<void> =>
      assert.equal((await this.typeFor(name, advice)).status, 0, `the advice "${advice}" fails`)
    const warnings = warningsIn(first.output)
    const result = { ...first, status: 0, isDegraded: /cannot back up|cannot read|lacks|cannot look/.test(warnings) }
    if (fault?.kind !== 'killed') {
      for (const advice of advisedCommands(warnings)) await follow(advice)
      const hasFailedStart = line.startsWith('clone') && first.output.includes(`compose -p ${name} logs`)
      if (hasFailedStart) await follow(`compose -p ${name} start`)
      if (hasFailedStart || first.status === 0) return result
    }
    const second = await this.typeFor(name, line)
    return second.output.includes(`${name} is a clone of shop already`) ? result : { ...second, failedRequest }
  }

  /** The clone then writes its own stamps, which must not reach production. */
  async #accept(
    name: string,
    outcome: CloneOutcome,
    before: Container[],
    check: (clone: Container[]) => void,
  ): Promise<void> {
    const { driver, model } = this
    const containers = driver.observe(name)
    checkPlan(model, outcome.output, before, containers)
    if (!outcome.isDegraded) check(containers)
    if (filledTimes(outcome.output).size > 0) this.count('checked clones')
    for (const { service, mounts } of containers)
      for (const mount of mounts) driver.write(`${name}/${service}`, { ...mount, stamp: this.newName(`${name}.`) })
    assert.deepEqual(driver.observe(), model.present.containers, `a write of ${name} has reached production`)
    const { host } = containers[0]!
    this.clones.set(name, { host, containers: driver.observe(name), reinstallations: this.#reinstallationsOf(host) })
  }

  async #checkDeletion(name: string): Promise<void> {
    const traces = tracesOf(await this.driver.probe.inventory(), name)
    assert.equal(traces.length, 0, `${name} has left behind: ${traces.join(', ')}`)
    this.count('checked deletions')
  }

  #reinstallationsOf(host: string): number {
    return this.driver.reinstalledHosts.filter((each) => each === host).length
  }
}
