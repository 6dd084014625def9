/**
 * The recorded results of test files. Each test has a file in `.cache/test-results` with one line for each attempt, `passed KEY` or
 * `failed KEY`. The key is a hash of all that can change the result: the inputs, Node, the user, the effort and the variables.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { neutralVariables } from '../../test/inputs.ts'
import type { Inputs } from './inputs.ts'
import { matches } from './patterns.ts'
import { root } from './repository.ts'

export type Outcome = 'passed' | 'failed'

export interface Conditions {
  /** The version and the architecture. */
  node: string
  /** Other users cannot run all tests of a file. */
  isRoot: boolean
  variables: readonly (readonly [name: string, value: string])[]
}

const attemptsMax = 200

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
    .map((line) => line.split(' '))
    .filter(([, key = '']) => keys.includes(key))
    .map(([outcome]) => (outcome === 'passed' ? 'passed' : 'failed'))
}

export function recordOutcome(test: string, key: string, outcome: Outcome): void {
  const lines = [...attempts(test), `${outcome} ${key}`].slice(-attemptsMax)
  mkdirSync(dirname(recordOf(test)), { recursive: true })
  writeFileSync(recordOf(test), `${lines.join('\n')}\n`)
}

function attempts(test: string): string[] {
  return existsSync(recordOf(test)) ? readFileSync(recordOf(test), 'utf8').split('\n').filter(Boolean) : []
}

function recordOf(test: string): string {
  return join(root, '.cache/test-results', `${test}.txt`)
}
