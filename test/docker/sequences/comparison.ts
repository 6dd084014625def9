/**
 * Runs a sequence through the plugin and with plain Compose, and compares the results of each command. The plugin goes first: if it
 * refuses a command, nothing may have changed, and plain Compose skips the command.
 */
import assert from 'node:assert/strict'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { names } from '../hosts.ts'
import { DocumentedDifferences } from './documented-differences.ts'
import { type ComposeStep, generateSequence, type SequenceStep, type User, users } from './generator.ts'
import type { SequenceLab, Side } from './lab.ts'
import { type Containers, type MountedFiles, observeContainers, observeVolumes, writeData } from './observation.ts'

export interface SequenceResult {
  comparedCommands: number
  /** How often the plugin has skipped Compose. */
  shortcuts: number
  /** The plugin's messages. */
  refusals: string[]
  usedRules: string[]
}

/** The error lists the differences and all steps up to them. */
export async function compareSequence(lab: SequenceLab, seed: number, commandCount?: number): Promise<SequenceResult> {
  // The cluster keeps records, so each run needs a new project name.
  const name = `seed${seed}-${Date.now().toString(36)}`
  const run = new SequenceRun(lab, name)
  try {
    for (const step of generateSequence(seed, name, commandCount)) await run.apply(step)
    const { comparedCommands, shortcuts, refusals, differences } = run
    assert.ok(refusals.length * 2 <= comparedCommands, 'the plugin refused more than a third of the commands')
    return { comparedCommands, shortcuts, refusals, usedRules: [...differences.usedRules] }
  } catch (cause) {
    const summary = `seed ${seed}: ${(cause as Error).message}\nTo repeat it: scripts/soak.sh sequences ${seed}`
    throw new Error([summary, ...run.transcript, ...run.lastOutputs].join('\n'), { cause })
  } finally {
    await lab.clear()
  }
}

class SequenceRun {
  readonly differences = new DocumentedDifferences()
  readonly refusals: string[] = []
  readonly transcript: string[] = []
  lastOutputs: string[] = []
  comparedCommands = 0
  shortcuts = 0
  readonly #lab: SequenceLab
  readonly #name: string
  readonly #unusedHosts = new Set(names)
  #directory: string
  #hasTakenShortcut = false

  constructor(lab: SequenceLab, name: string) {
    this.#lab = lab
    this.#name = name
    this.#directory = name
  }

  async apply(step: SequenceStep): Promise<void> {
    const lab = this.#lab
    const checkouts = (who: readonly User[]): string[] =>
      [lab.plain, lab.plugin].flatMap(({ home }) => who.map((user) => join(home, this.#checkout(user))))
    this.transcript.push(
      step.kind === 'compose' ? `${step.user}$ compose ${step.args}` : `  ${Object.values(step).join(' ')}`,
    )
    switch (step.kind) {
      case 'compose':
        await this.#compare(step)
        // Random steps seldom repeat an `up`.
        if (/up -d( \w+)?$/.test(step.args) && !this.#hasTakenShortcut) await this.#compare(step)
        return
      case 'write':
        for (const checkout of checkouts(step.users)) {
          const file = join(checkout, step.path)
          mkdirSync(dirname(file), { recursive: true })
          if (step.content === undefined) rmSync(file)
          else writeFileSync(file, step.content, { mode: /secret|certs/.test(step.path) ? 0o600 : 0o644 })
        }
        return
      case 'rename':
        for (const checkout of checkouts(users)) renameSync(checkout, join(dirname(checkout), step.directory))
        this.#directory = step.directory
        return
      case 'push':
        return lab.registry.push(step.tag, step.version)
      case 'unrelated pull':
        for (const host of this.#unusedHosts) lab.pull(host, step.tag)
        return
      case 'prune':
        return lab.prune(step.resource)
      default:
        step satisfies never
    }
  }

  async #compare(step: ComposeStep): Promise<void> {
    this.lastOutputs = []
    const plugin = await this.#run('plugin', step)
    const refusal = plugin.code === 1 ? /^docker rollcall: .*/m.exec(plugin.output)?.[0] : undefined
    if (refusal !== undefined) {
      this.refusals.push(`${step.user}$ compose ${step.args}: ${refusal}`)
      this.transcript.push(`  ${refusal}`)
      assertSameFacts(
        'the refused command changed something',
        factsOf({ ...plugin, after: plugin.before }),
        factsOf(plugin),
      )
      return
    }
    await this.#checkShortcut(step, plugin)
    const cluster = plugin.after.containers
    const placement = Object.values(cluster).map(({ service, host }) => `${service} on ${host}`)
    this.transcript.push(`  status ${plugin.code}; ${placement.join(', ')}`)
    for (const host of names)
      if (Object.values(cluster).some((each) => each.host === host)) this.#unusedHosts.delete(host)
    const plain = await this.#run('plain', step)
    // Equal failures prove nothing if the test's own set-up is broken.
    assert.ok(
      plain.code === 0 || !step.args.includes('up -d'),
      'expected every generated up to succeed with plain Compose',
    )
    const { home } = this.#lab.plain
    const files = this.differences.expectedFiles({
      step,
      checkouts: { alice: join(home, this.#checkout('alice')), bob: join(home, this.#checkout('bob')) },
      plainBefore: plain.before.containers,
      plain: plain.after.containers,
      cluster,
    })
    assertSameFacts('the plugin differs from plain Compose', factsOf(plain, files), factsOf(plugin))
    this.comparedCommands++
    for (const { after } of [plain, plugin]) writeData(after.containers, `row${this.comparedCommands}`)
  }

  /** An option that the plugin does not know makes the plugin run Compose. */
  async #checkShortcut(step: ComposeStep, { output }: CommandOutcome): Promise<void> {
    const shortcut = /^Project \S+ is up to date/m
    this.#hasTakenShortcut = shortcut.test(output)
    if (!this.#hasTakenShortcut) return
    const whole = await this.#run('plugin', { ...step, args: step.args.replace('up -d', 'up -d --no-color') })
    assert.doesNotMatch(whole.output, shortcut)
    assertSameFacts('the plugin has skipped work', factsOf({ ...whole, code: 0, after: whole.before }), factsOf(whole))
    this.shortcuts++
  }

  async #run(sideName: 'plain' | 'plugin', { user, args }: ComposeStep): Promise<CommandOutcome> {
    const side = this.#lab[sideName]
    const before = await observeSide(side)
    const { code, output } = await side.compose(this.#checkout(user), args)
    this.lastOutputs.push(`Output of the last command (${sideName}):\n${output}`)
    return { code, output, before, after: await observeSide(side) }
  }

  #checkout(user: User): string {
    return join(this.#name, user, this.#directory)
  }
}

type SideState = { containers: Containers; volumes: string[] }
type CommandOutcome = { code: number | null; output: string; before: SideState; after: SideState }
type Facts = Record<string, string | undefined>

async function observeSide({ engines }: Side): Promise<SideState> {
  return { containers: await observeContainers(engines), volumes: await observeVolumes(engines) }
}

/** @param files replace what the containers see */
function factsOf({ code, before, after }: CommandOutcome, files: Record<string, MountedFiles> = {}): Facts {
  const facts: Facts = { 'exit status': `${code}`, volumes: after.volumes.join(' ') }
  for (const [name, { id, state, startedAt, view }] of Object.entries(after.containers)) {
    const previous = before.containers[name]
    facts[name] = `${state}, ${previous?.id !== id ? 'new' : previous.startedAt !== startedAt ? 'restarted' : 'kept'}`
    facts[`${name} version`] = view?.version
    for (const [path, content] of Object.entries(files[name] ?? view?.files ?? {}))
      facts[`${name} /mnt/${path}`] = content
  }
  return facts
}

function assertSameFacts(problem: string, expected: Facts, actual: Facts): void {
  const shown = (value: string | undefined): string => JSON.stringify(value) ?? 'nothing'
  const lines = Object.keys({ ...expected, ...actual })
    .filter((fact) => expected[fact] !== actual[fact])
    .map((fact) => `  ${fact}: expected ${shown(expected[fact])}, found ${shown(actual[fact])}`)
  assert.ok(lines.length === 0, [problem, ...lines].join('\n'))
}
