/**
 * Follows guides on the laptop of a cluster, in the directory of the example project. Several pages can show the same command, which
 * then runs once. The reader logs each command's whole output, and collects the differences from the pages instead of stopping at
 * the first, so that one run is enough to correct all pages.
 */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { isPrinted, type Step } from '../../manual/manual-page.ts'
import type { Project } from '../deploy/project.ts'
import { type CommandResult, until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'
import type { Guide } from './guide.ts'

interface Typing {
  /** For a command that changes nothing: the command is repeated until its output matches. */
  awaits?: RegExp
  /** `NAME=VALUE` words for this command. */
  variables?: string
}

/** These commands ask for confirmation, which needs a terminal. */
const asking = /rollcall (init|host add|rollback|restore|failover|prune(?! --dry-run))/

/** How long the details of an awaited output may lag behind its pattern. */
const settleTimeout = 30_000
const retryPause = 2000

export class Reader {
  readonly differences: string[] = []
  /** What the pages print, and what stands in for that text here. */
  readonly standIns = new Map<string, string>()
  /** Shell commands that precede each command. */
  preparation = ''
  readonly #cluster: LaptopCluster
  readonly #project: Project

  constructor(cluster: LaptopCluster, project: Project) {
    this.#cluster = cluster
    this.#project = project
  }

  /** Types a command that each of these pages must show. @returns its output */
  async type(command: string, guides: readonly Guide[], { awaits, variables }: Typing = {}): Promise<string> {
    const start = performance.now()
    const shown = guides.map((guide) => ({ path: guide.path, step: guide.takeStep(command) }))
    const differencesOf = (result: CommandResult): string[] =>
      shown.flatMap(({ path, step }) => this.#difference(path, command, step, result) ?? [])
    const result = await (awaits
      ? this.#settledResult(command, awaits, (each) => differencesOf(each).length === 0)
      : this.run(command, variables))
    this.#noteSecrets(result.output)
    const lines = this.#asPrinted(result.output).replaceAll(/^/gm, '      | ')
    const seconds = Math.round((performance.now() - start) / 1000)
    console.log(`      $ ${command}\n${lines}\n      status ${result.code} after ${seconds} s`)
    this.differences.push(...differencesOf(result))
    return result.output
  }

  /** Runs a command without comparing its output. */
  run(command: string, variables = ''): Promise<CommandResult> {
    const real = [...this.standIns].reduce((text, [printed, standIn]) => text.replaceAll(printed, standIn), command)
    const confirmed = real.replace(asking, '$& --yes').replace('prune --yes', '$& --allow-data-loss')
    return this.#cluster.start(
      `exec 2>&1; ${this.preparation}\ncd ${this.#project.directory}; ${variables} ${confirmed}`,
    ).result
  }

  runUntil(command: string, pattern: RegExp): Promise<CommandResult> {
    return until(`${command} prints ${pattern}`, async () => {
      const result = await this.run(command)
      assert.match(result.output, pattern)
      return result
    })
  }

  /** Saves the next override file of these pages, which may differ only in their comments. */
  saveOverrideFile(...guides: Guide[]): void {
    const files = guides.map((guide) => guide.takeOverrideFile())
    const settings = files.map((file) => file.replaceAll(/ *#.*/g, ''))
    for (const each of settings) assert.equal(each, settings[0])
    this.#project.write('compose.override.yaml', files[0] as string)
  }

  /** The first result that is as the pages show it, or else the first result that matches the pattern. */
  async #settledResult(
    command: string,
    pattern: RegExp,
    isShown: (result: CommandResult) => boolean,
  ): Promise<CommandResult> {
    const first = await this.runUntil(command, pattern).catch((error) => {
      this.differences.push(`${error}`)
      return this.run(command)
    })
    const deadline = performance.now() + settleTimeout
    let result = first
    while (!isShown(result)) {
      if (performance.now() >= deadline) return first
      await setTimeout(retryPause)
      result = await this.run(command)
    }
    return result
  }

  #difference(path: string, command: string, step: Step | undefined, result: CommandResult): string | undefined {
    if (step === undefined) return `${path} does not show: ${command}`
    if ((result.code !== 0) !== step.fails) return `${path}:${step.line}: status ${result.code} of: ${command}`
    if (step.output.length > 0 && !isPrinted(step.output, this.#asPrinted(result.output)))
      return `${path}:${step.line}: other output of: ${command}`
    return undefined
  }

  #asPrinted(output: string): string {
    return [...this.standIns].reduce((text, [printed, real]) => text.replaceAll(real, printed), output)
  }

  #noteSecrets(output: string): void {
    const [, token, password] = /Management token.*: +(\S+)\n.*Backup password.*: +(\S+)/.exec(output) ?? []
    if (token === undefined || password === undefined) return
    this.#cluster.network.managementToken = token
    this.standIns.set('MANAGEMENT-TOKEN', token).set('BACKUP-PASSWORD', password)
  }
}
