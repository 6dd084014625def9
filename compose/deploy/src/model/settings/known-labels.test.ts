import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root, sourceFiles } from '../../../../../test/architecture/source.ts'
import { settingKeys } from '../failover/project-settings.ts'
import { isOwnLabel, ownLabels, serviceLabels } from './known-labels.ts'

/** A tag in the catalog, and a reserved domain. */
const otherNames = ['rollcall.address', 'rollcall.invalid']

describe('the lists of known labels', () => {
  const sources = sourceFiles().flatMap(({ path, text }) => (path.endsWith('known-labels.ts') ? [] : text))
  const matches = (pattern: RegExp): string[] =>
    sources.flatMap((text) => [...text.matchAll(pattern)].map(([, name]) => name as string))
  const named = matches(/['"](rollcall\.[a-z][\w.-]*)/g)

  it('have each label of the sources', () => {
    const isKnown = (label: string): boolean => serviceLabels.includes(label) || isOwnLabel(label)
    assert.deepEqual(
      named.filter((name) => !isKnown(name) && !otherNames.includes(name)),
      [],
    )
    const suffixes = matches(/`\$\{\w+Label\}(\.[a-z][\w.-]*)`/g)
    assert.ok(suffixes.includes('.timezone'))
    assert.deepEqual(
      suffixes.filter((suffix) => ![...serviceLabels, ...ownLabels].some((label) => label.endsWith(suffix))),
      [],
    )
  })

  it('have no label that Rollcall has stopped setting', () => {
    assert.deepEqual(
      ownLabels.filter((label) => !named.includes(label)),
      [],
    )
  })

  it('match the manual', () => {
    const page = readFileSync(join(root, 'docs/reference/labels.md'), 'utf8')
    const rows = (pattern: RegExp): string[] => [...page.matchAll(pattern)].map(([, name]) => name as string).sort()
    assert.deepEqual(rows(/^\| `(rollcall\.[\w.-]+)` \|/gm), serviceLabels.toSorted())
    assert.deepEqual(rows(/^\| `x-rollcall\.([\w.-]+)` \|/gm), settingKeys.toSorted())
  })
})
