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

export interface Attempt {
  outcome: Outcome
  key: string
  time: number
}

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
  return attempts(test)
    .filter(({ key }) => keys.includes(key))
    .map(({ outcome }) => outcome)
}

/** The saved attempts and this clone's own attempts, the oldest first. */
export function attempts(test: string): Attempt[] {
  return parseAttempts([...savedLinesOf(test), ...linesOf(recordOf(test))])
}

export function savedAttempts(test: string): Attempt[] {
  return parseAttempts(savedLinesOf(test))
}

export function recordOutcome(test: string, key: string, outcome: Outcome): void {
  // The new attempt must be the newest, even if this machine's clock is behind.
  const time = Math.max(Date.now(), (attempts(test).at(-1)?.time ?? 0) + 1)
  const lines = [...linesOf(recordOf(test)), attemptText({ outcome, key, time })].slice(-attemptsMax)
  mkdirSync(dirname(recordOf(test)), { recursive: true })
  writeFileSync(recordOf(test), `${lines.join('\n')}\n`)
}

export function attemptText({ outcome, key, time }: Attempt): string {
  return `${outcome} ${key} ${new Date(time).toISOString()}`
}

/** Ignores repeated lines, and lines without a time, whose order is unknown. */
function parseAttempts(lines: readonly string[]): Attempt[] {
  return [...new Set(lines)]
    .map((line): Attempt => {
      const [outcome, key = '', time = ''] = line.split(' ')
      return { outcome: outcome === 'passed' ? 'passed' : 'failed', key, time: Date.parse(time) }
    })
    .filter(({ time }) => !Number.isNaN(time))
    .sort((one, other) => one.time - other.time)
}

function savedLinesOf(test: string): string[] {
  savedLines ??= linesOf(join(root, savedResultsPath))
  return savedLines.filter((line) => line.startsWith(`${test} `)).map((line) => line.slice(test.length + 1))
}

function linesOf(file: string): string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').split(/\r?\n/).filter(Boolean) : []
}

function recordOf(test: string): string {
  return join(root, '.cache/test-results', `${test}.txt`)
}
