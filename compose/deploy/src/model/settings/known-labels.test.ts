import assert from 'node:assert/strict'
import { sourceFiles } from '../../../../../test/architecture/source.ts'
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

  it('have no label that the sources have lost', () => {
    assert.deepEqual(
      ownLabels.filter((label) => !named.includes(label)),
      [],
    )
  })
})
