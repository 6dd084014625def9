/**
 * Released behaviour goes on working: everything that `record.ts` wrote down of a released commit is there today and means
 * the same. More may be there. A result that was wrong may be corrected: `corrections.json` names it, with the reason.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { answers, containersRegistered, type Exchange, settingsShown } from './behaviour.ts'
import { conversation } from './conversation.ts'
import { type Surface, surfaceOf } from './surface.ts'

interface Correction {
  /** The path of the difference, or a prefix of several. */
  at: string
  reason: string
}
const read = (path: string): unknown => JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8'))
const corrections = read('corrections.json') as Correction[]
const commits = readdirSync(new URL('.', import.meta.url), { withFileTypes: true }).filter((entry) =>
  entry.isDirectory(),
)

/** The paths at which something is gone or has changed. */
function* lost(was: unknown, now: unknown, at: string): Iterable<string> {
  if (Array.isArray(was) && Array.isArray(now) && was.every((each) => typeof each === 'string')) {
    for (const each of was) if (!now.includes(each)) yield `${at}: ${each} is gone`
  } else if (Array.isArray(was) && Array.isArray(now)) {
    if (was.length !== now.length) yield `${at}: there were ${was.length}, there are ${now.length}`
    else for (const [nth, each] of was.entries()) yield* lost(each, now[nth], `${at}[${nth}]`)
  } else if (isObject(was) && isObject(now)) {
    for (const [key, value] of Object.entries(was)) {
      const place = `${at}/${key}`
      // Numbers of log entries, and a hash of all fields: they say only whether something has changed.
      if (/Index$|^ContentHash$/.test(key) && typeof value === typeof now[key]) continue
      if (Object.hasOwn(now, key)) yield* lost(value, now[key], place)
      else yield `${place} is gone`
    }
  } else if (was !== now) yield `${at}: was ${JSON.stringify(was)}, is ${JSON.stringify(now)}`
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

describe('released', () => {
  const used = new Set<Correction>()
  const expectKept = (found: Iterable<string>) => {
    const gone = [...found].filter((each) => {
      const correction = corrections.find(({ at }) => each.startsWith(at))
      if (correction !== undefined) used.add(correction)
      return correction === undefined
    })
    assert.deepEqual(gone, [])
  }

  for (const { name: commit } of commits) {
    const released = (name: string) => read(`${commit}/${name}.json`)

    it(`${commit}: flags, keys, routes, commands, variables and exports are all there`, async () => {
      const now = JSON.parse(JSON.stringify(await surfaceOf())) as Surface
      expectKept(lost(released('surface'), now, ''))
    })

    it(`${commit}: every key of the configuration does what it did`, () => {
      expectKept(lost(released('settings'), settingsShown(), 'settings'))
    })

    it(`${commit}: every setting of a container makes the services that it made`, () => {
      expectKept(lost(released('containers'), containersRegistered(), 'containers'))
    })

    it(`${commit}: every request is answered as it was`, async () => {
      const now = new Map((await answers()).map((exchange, nth) => [`${nth} ${exchange.asked}`, exchange]))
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

    it(`${commit}: each of its routes is asked for, with each verb`, () => {
      const { routes } = released('surface') as { routes: Record<string, string[]> }
      const asked = conversation.map(({ method, target }) => `${method} ${target.split('?')[0]}`)
      const silent = Object.entries(routes)
        // Both say that there is no such thing here, whatever is asked.
        .filter(([path]) => !/^\/v1\/(internal\/)?acl\/|^\/debug\//.test(path))
        .flatMap(([path, verbs]) => verbs.map((verb) => `${verb} ${path}`))
        .filter((route) => !asked.some((each) => (route.endsWith('/') ? each.startsWith(route) : each === route)))
      assert.deepEqual(silent, [])
    })
  }

  after(() => {
    const idle = corrections.filter((correction) => !used.has(correction))
    assert.deepEqual(idle, [], 'corrections that correct nothing')
  })
})
