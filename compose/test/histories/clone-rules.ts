/** The rules for one command of a clone: which data the clone gets, that production stays as it is, and that a deletion leaves nothing. */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import type { Inventory } from './cluster-probe.ts'
import type { Container } from './driver.ts'
import { contains, type Model, mountsOf, named } from './model.ts'
import { sourcesIn } from './restore-rules.ts'

const repositories = / path \/var\/lib\/rollcall-backups\//
/** A backup changes its temporary copies, and the state of the recovery process. */
const workingFiles = /\/\.recovery\/|\.rollcall-backup-/
const testResults = 'key rollcall/deploy/backup-tests/shop'

/** The title of an image tag has the hash of the name. */
const mentions = (text: string, name: string): boolean =>
  new RegExp(`${name}(?!\\d)|^\\w+ image \\S+:rollcall-revision-${hash('sha256', name).slice(0, 8)}`).test(text)

/** The titles of the things that have the clone's name, or that contain the name. */
export const tracesOf = (inventory: Inventory, name: string): string[] =>
  [...inventory].flatMap(([title, content]) =>
    title !== testResults && mentions(`${title} ${content}`, name) ? title : [],
  )

/** The command may add backups, and change what has the clone's name in its title. */
export function checkProduction(before: Inventory, after: Inventory, clone: string): void {
  const isOfProduction = (title: string): boolean =>
    /\bshop(?!-backup-test)/.test(title) && !mentions(title, clone) && title !== testResults
  for (const [title, content] of before)
    if (isOfProduction(title) ? !workingFiles.test(title) : / image /.test(title) && !mentions(title, clone))
      assert.equal(after.get(title), content, `${title} has ${after.has(title) ? 'changed' : 'vanished'}`)
  const added = [...after.keys()].filter((title) => !before.has(title) && isOfProduction(title))
  assert.deepEqual(
    added.filter((title) => !workingFiles.test(title) && !repositories.test(title)),
    [],
    'production has got new things',
  )
}

/** The plan's time for each source that gets the data of a backup. */
export function filledTimes(plan: string): Map<string, string> {
  const lines = [...plan.matchAll(/Fill (.*?) from the backup of (\S+Z)/g)]
  return new Map(lines.flatMap(([, titles = '', time = '']) => sourcesIn(titles).map((source) => [source, time])))
}

/**
 * Checks that the plan has come true. The caller checks the copies of old data.
 * @param before the clone's containers before a replacement of its data
 */
export function checkPlan(model: Model, plan: string, before: Container[], after: Container[]): void {
  const times = filledTimes(plan)
  const copied = (plan.match(/Fill .* with a copy/g) ?? []).flatMap(sourcesIn)
  const lacked = (plan.match(/No backup has .*/g) ?? []).flatMap(sourcesIn)
  for (const { source, target, stamp } of mountsOf(after)) {
    const time = times.get(source) ?? [...times].find(([outer]) => contains(outer, source))?.[1]
    if (time !== undefined) {
      const stamps = model.momentsAt(time).map(({ containers, data }) => {
        const mounted = mountsOf(containers).find((each) => each.target === target)
        return (mounted ?? data.get(source))?.stamp ?? ''
      })
      assert.ok(stamps.includes(stamp), `the clone has "${stamp}" in ${source}, which had "${stamps}" at ${time}`)
    } else if (!copied.some((outer) => contains(outer, source))) {
      const expected = mountsOf(before).find((each) => each.source === source)?.stamp ?? ''
      assert.equal(stamp, expected, `the clone has "${stamp}" in ${source}, which the plan does not fill`)
      assert.ok(lacked.includes(source), `the plan omits that no backup has ${source}`)
    }
  }
}

/** Each mount that the clone has in common with these containers of production has their stamp. */
export function checkStamps(originals: Container[], clone: Container[]): void {
  for (const { service, mounts } of originals)
    for (const { source, target, stamp: expected } of mounts) {
      const { stamp = expected } = named(clone, service)?.mounts.find((each) => each.target === target) ?? {}
      assert.equal(stamp, expected, `the clone has "${stamp}" in ${source} of ${service}; expected "${expected}"`)
    }
}

/** A new clone has these containers of production, with their images and mounts. */
export function checkServices(originals: Container[], clone: Container[]): void {
  const versionOf = ({ image, mounts }: Container): string => `${image} ${mounts.map(({ target }) => target).sort()}`
  for (const original of originals) {
    const { service, isRunning } = original
    const copy = named(clone, service) ?? assert.fail(`the clone lacks ${service}`)
    assert.equal(versionOf(copy), versionOf(original), `the clone has another version of ${service}`)
    assert.ok(copy.isRunning || !isRunning, `${service} does not run in the clone`)
  }
  for (const { service, host, lacksSettings } of clone) {
    assert.equal(host, clone[0]!.host, 'the clone is on several hosts')
    assert.ok(!lacksSettings, `${service} lacks its read-only file in the clone`)
  }
}
