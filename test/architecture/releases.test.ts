import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { previousRelease } from '../released/releases.ts'
import { allFiles, root } from './source.ts'

const source =
  /^(.*\/src\/|scripts\/(installer|host|packages)\/|scripts\/[\w-]+\.sh$|compose\/(image\/|Dockerfile|[\w-]+\.yml$))/
const notSource = /\.test\.ts$|\/__snapshots__\/|\.md$|^(test|dist)\//

/** Only these files may know a release before the previous release. */
const mayName = [
  /\/migrations\//,
  // The upgrade's check.
  /^scripts\/host\/cluster\.ts$/,
]

describe('the source', () => {
  it('names no release before the previous release, except in migrations and in the check of an upgrade', () => {
    const previousMinor = Number(previousRelease.version.split('.')[1])
    assert.ok(previousMinor >= 9)
    const version = /(?<![\d.~]|SchemaVersion: ')0\.(\d+)\.0(?![.~]?\w)|[Rr]eleases? 0\.(\d+)/g
    const found = allFiles()
      .filter((path) => source.test(path) && !notSource.test(path) && !mayName.some((each) => each.test(path)))
      .flatMap((path) =>
        [...readFileSync(join(root, path), 'utf8').matchAll(version)]
          .filter(([, minor, shortMinor]) => Number(minor ?? shortMinor) < previousMinor)
          .map(([name]) => `${path}: ${name}`),
      )
    assert.deepEqual(found, [])
  })
})
