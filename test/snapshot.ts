/**
 * Snapshots pin the wording of the product's messages, so that a rewording changes no test code. The snapshots of NAME.test.ts
 * are in __snapshots__/NAME.yml beside it, listed by test title in the order of the calls.
 * `scripts/test.sh --update-snapshots` rewrites them.
 */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { parse, stringify } from 'yaml'

type Snapshots = Record<string, unknown[]>

interface RunningTest {
  file: string
  title: string
  expected: unknown[]
  actual: unknown[]
}

export const isUpdatingSnapshots: boolean = process.env.ROLLCALL_UPDATE_SNAPSHOTS === '1'

const snapshotsByFile = new Map<string, Snapshots>()
let running: RunningTest | undefined

/**
 * Asserts that a text, an error or a JSON value equals the next snapshot of the running test.
 * Returns true, so that it also serves as a validator: `assert.throws(action, matchSnapshot)`.
 */
export function matchSnapshot(value: unknown): true {
  assert.ok(running, 'matchSnapshot was called outside a test; call it inside it(), not in a hook')
  assert.notEqual(value, undefined, 'matchSnapshot received undefined; expected a text, an error or a JSON value')
  const { file, expected, actual } = running
  const current: unknown = JSON.parse(JSON.stringify(value, toJson))
  const index = actual.push(current) - 1
  if (isUpdatingSnapshots) return true
  assert.ok(index < expected.length, `This test has no snapshot ${index + 1}. ${updateAdvice(file)}`)
  try {
    assert.deepEqual(current, expected[index])
  } catch (error) {
    const { actual, expected, message } = error as assert.AssertionError
    const summary = `Snapshot ${index + 1} differs. ${updateAdvice(file)}\n${message}`
    throw new assert.AssertionError({ message: summary, actual, expected, operator: 'matchSnapshot' })
  }
  return true
}

export function snapshotPath(testFile: string): string {
  return join(dirname(testFile), '__snapshots__', `${basename(testFile, '.test.ts')}.yml`)
}

export function beginSnapshots(test: Mocha.Test): void {
  const file = test.file as string
  const title = test.fullTitle()
  running = { file, title, expected: snapshotsOf(file)[title] ?? [], actual: [] }
}

/** Saves the snapshots of a test that passed, or returns an error if the test left some unused. */
export function endSnapshots(test: Mocha.Test): Error | undefined {
  const ended = running
  running = undefined
  if (ended === undefined || test.state !== 'passed') return undefined
  const { file, title, expected, actual } = ended
  if (isUpdatingSnapshots) snapshotsOf(file)[title] = actual
  if (isUpdatingSnapshots || actual.length === expected.length) return undefined
  return new Error(`"${title}" used ${actual.length} of its ${expected.length} snapshots. ${updateAdvice(file)}`)
}

/**
 * Writes the snapshot file in update mode. Otherwise fails if it has snapshots of a test that no longer exists.
 * @param titles of all tests in the file, including those that did not run
 */
export function closeSnapshots(file: string, titles: readonly string[]): void {
  const snapshots = snapshotsOf(file)
  snapshotsByFile.delete(file)
  if (isUpdatingSnapshots) {
    const used = titles.filter((title) => (snapshots[title]?.length ?? 0) > 0)
    save(snapshotPath(file), Object.fromEntries(used.map((title) => [title, snapshots[title] as unknown[]])))
    return
  }
  const obsolete = Object.keys(snapshots).filter((title) => !titles.includes(title))
  assert.ok(obsolete.length === 0, `Snapshots without a test: ${obsolete.join('; ')}. ${updateAdvice(file)}`)
}

function snapshotsOf(file: string): Snapshots {
  let snapshots = snapshotsByFile.get(file)
  if (snapshots === undefined) {
    const path = snapshotPath(file)
    snapshots = (existsSync(path) && (parse(readFileSync(path, 'utf8')) as Snapshots | null)) || {}
    snapshotsByFile.set(file, snapshots)
  }
  return snapshots
}

function save(path: string, snapshots: Snapshots): void {
  const folder = dirname(path)
  if (Object.keys(snapshots).length > 0) {
    mkdirSync(folder, { recursive: true })
    writeFileSync(path, stringify(snapshots, { lineWidth: 0, blockQuote: 'literal' }))
  } else if (existsSync(path)) {
    rmSync(path)
    if (readdirSync(folder).length === 0) rmdirSync(folder)
  }
}

function toJson(_key: string, value: unknown): unknown {
  if (value instanceof Error) return `${value.constructor.name}: ${value.message}`
  if (value instanceof Map || value instanceof Set) return [...value]
  return value
}

function updateAdvice(file: string): string {
  return `If the change is intended, run: scripts/test.sh --update-snapshots ${relative(process.cwd(), file)}`
}
