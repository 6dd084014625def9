/**
 * Released behaviour goes on working: everything that `record.ts` wrote down of the previous release is there today and means
 * the same. More may be there. A result that was wrong may be corrected: `corrections.json` names it, with the reason.
 */
import assert from 'node:assert/strict'
import { answers, containersRegistered, type Exchange, labelsRegistered, settingsShown } from './behaviour.ts'
import { conversation } from './conversation.ts'
import listed from './corrections.json' with { type: 'json' }
import { type Correction, lost } from './differences.ts'
import { previousRelease, recorded } from './releases.ts'
import { scenarios } from './scenarios.ts'
import { type Surface, surfaceOf } from './surface.ts'

const corrections: readonly Correction[] = listed
const released = (name: string): unknown => recorded(previousRelease.commit, name)

describe('the previous release', () => {
  const used = new Set<object>()
  const expectKept = (found: Iterable<string>) => {
    const gone = [...found].filter((each) => {
      const correction = corrections.find(({ at }) => each.startsWith(at))
      if (correction !== undefined) used.add(correction)
      return correction === undefined
    })
    assert.deepEqual(gone, [])
  }

  let surface: Surface
  let exchanges: Exchange[]
  let settings: unknown
  before(async () => {
    surface = JSON.parse(JSON.stringify(await surfaceOf())) as Surface
    exchanges = await answers()
    settings = settingsShown()
  })

  it('flags, keys, routes, commands, variables and exports are all there', () => {
    expectKept(lost(released('surface'), surface, ''))
  })

  it('every key of the configuration does what it did', () => {
    expectKept(lost(released('settings'), settings, 'settings'))
  })

  it('every setting of a container makes the services that it made', () => {
    expectKept(lost(released('containers'), containersRegistered(), 'containers'))
  })

  it('every label of a container makes the services that it made', () => {
    expectKept(lost(released('labels'), labelsRegistered(), 'labels'))
  })

  it('each of its configuration keys is recorded with a value', () => {
    const { keys } = (released('surface') as { agent: { keys: object } }).agent
    const recordedKeys = Object.keys(released('settings') as object)
    assert.deepEqual(
      Object.keys(keys).filter((key) => !recordedKeys.includes(key)),
      [],
    )
  })

  it('every request is answered as it was', () => {
    const now = new Map(exchanges.map((exchange, nth) => [`${nth} ${exchange.asked}`, exchange]))
    const was = released('answers') as Exchange[]
    const found = was.flatMap(({ asked, status, answer }, nth) => {
      const today = now.get(`${nth} ${asked}`)
      assert.ok(today, `the conversation has changed: ${asked}`)
      if (today.status !== status) return [`${asked}: was ${status}, is ${today.status}`]
      // Errors may say more than they did.
      return status >= 400 ? [] : [...lost(answer, today.answer, asked)]
    })
    expectKept(found)
  })

  it('each of its routes is asked for, with each verb', () => {
    const { routes } = released('surface') as { routes: Record<string, string[]> }
    const played = Object.values(scenarios).flatMap(({ steps }) => steps.flatMap(({ key }) => key ?? []))
    const asked = [...conversation.map(({ method, target }) => `${method} ${target}`), ...played].map(
      (line) => line.split(/\?| \(/)[0] ?? '',
    )
    const silent = Object.entries(routes)
      // Profiles refuse whatever is asked.
      .filter(([path]) => !path.startsWith('/debug/'))
      .flatMap(([path, verbs]) => verbs.map((verb) => `${verb} ${path}`))
      .filter((route) => !asked.some((each) => (route.endsWith('/') ? each.startsWith(route) : each === route)))
    assert.deepEqual(silent, [])
  })

  after(() => {
    const idle = corrections.filter((correction) => !used.has(correction))
    assert.deepEqual(idle, [], 'corrections that correct nothing')
  })
})
