/**
 * The recorded results of test files. Each attempt is a line `OUTCOME KEY TIME`. The key is a hash of all that can change the result:
 * the inputs, Node, the user, the effort and the variables.
 *
 * A clone keeps its own attempts in `.cache/test-results`, in one file for each test. `save-results.ts` copies them to a file in git, in
 * which each line starts with the test's path. The saved attempts count in every clone.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { neutralVariables } from '../../test/inputs.ts'
import type { Inputs } from './inputs.ts'
import { matches } from './patterns.ts'
import { root, savedResultsPath } from './repository.ts'

export type Outcome = 'passed' | 'failed'

export interface Conditions {
  /** The version and the architecture. */
  node: string
  /** Other users cannot run all tests of a file. */
  isRoot: boolean
  variables: readonly (readonly [name: string, value: string])[]
}

const attemptsMax = 200

let savedLines: readonly string[] | undefined

export function resultKey(inputs: Inputs, test: string, isFullEffort: boolean, conditions: Conditions): string {
  const { node, isRoot } = conditions
  const variables = conditions.variables.filter(([name]) => name === 'NODE_OPTIONS' || inputs.readsVariable(test, name))
  const facts = JSON.stringify([inputs.hash(test), isFullEffort, node, isRoot, variables])
  return createHash('sha256').update(facts).digest('hex')
}

export function presentConditions(): Conditions {
  const variables = Object.keys(process.env)
    .filter((name) => process.env[name] && !neutralVariables.some((pattern) => matches(pattern, name)))
    .sort()
    .map((name) => [name, process.env[name] as string] as const)
  return { node: `${process.version} ${process.arch}`, isRoot: process.getuid?.() === 0, variables }
}

/** The outcomes under any of these keys, the oldest first. The last outcome counts, so a failure cancels an earlier pass. */
export function outcomes(test: string, keys: readonly string[]): Outcome[] {
  return attempts(test, keys).map((line) => (line.startsWith('passed ') ? 'passed' : 'failed'))
}

/** The lines under any of these keys. This clone's unsaved attempts come last, because the clocks of two machines may differ. */
export function attempts(test: string, keys: readonly string[]): string[] {
  savedLines ??= linesOf(join(root, savedResultsPath))
  const saved = savedLines.filter((line) => line.startsWith(`${test} `)).map((line) => line.slice(test.length + 1))
  const unsaved = linesOf(recordOf(test)).filter((line) => !saved.includes(line))
  return [...saved, ...unsaved].filter((line) => keys.includes(line.split(' ')[1] ?? ''))
}

export function recordOutcome(test: string, key: string, outcome: Outcome): void {
  const lines = [...linesOf(recordOf(test)), `${outcome} ${key} ${new Date().toISOString()}`]
  mkdirSync(dirname(recordOf(test)), { recursive: true })
  writeFileSync(recordOf(test), `${lines.slice(-attemptsMax).join('\n')}\n`)
}

function linesOf(file: string): string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').split(/\r?\n/).filter(Boolean) : []
}

function recordOf(test: string): string {
  return join(root, '.cache/test-results', `${test}.txt`)
}
