import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { examinePath } from 'rollcall-core/files/examine'
import { pathOnHost } from 'rollcall-core/model/host-paths'

describe('the path of a mount on a host', () => {
  const pathOf = (path: string, isData = false, adoptedDirectory?: string, project = 'blog') =>
    pathOnHost({ project, adoptedDirectory }, { path, isData })

  it("stays within the project's directory, and differs for different sources", () => {
    assert.deepEqual(
      ['.', 'a/b/', '../a', '../../a', 'a/../../b', '..a'].map((path) => pathOf(path)),
      ['files', 'files/a/b', 'parent-1/a', 'parent-2/a', 'parent-1/b', 'files/..a'].map(
        (path) => `/var/lib/rollcall-projects/blog/${path}`,
      ),
    )
    assert.throws(() => pathOf('a', false, undefined, '../x'), { status: 400 })
  })

  it('is in the adopted directory only for data', () => {
    assert.equal(pathOf('../data', true, '/srv/blog'), '/srv/data')
    assert.equal(pathOf('conf', false, '/srv/blog'), pathOf('conf'))
  })
})

describe('examining a path of a host', () => {
  let root: string
  before(() => {
    root = mkdtempSync(join(tmpdir(), 'examine-'))
    for (const path of ['mnt/disk/db', 'srv/empty', 'new/lost+found']) mkdirSync(join(root, path), { recursive: true })
    writeFileSync(join(root, 'mnt/disk/db/rows'), '')
    const links = { 'srv/absolute': '/mnt/disk', 'srv/relative': '../../../../mnt', loop: 'loop', dangling: '/usr' }
    for (const [path, target] of Object.entries(links)) symlinkSync(target, join(root, path))
  })
  after(() => rmSync(root, { recursive: true }))

  const states = {
    data: ['/mnt/disk/db/rows', '/srv/absolute/db', '/srv/relative/disk', '/srv/absolute/../disk'],
    empty: ['/srv/empty', '/new'],
    missing: ['/nothing', '/loop', '/dangling', '/mnt/disk/db/rows/x'],
  }
  for (const [state, paths] of Object.entries(states)) {
    it(`finds ${paths.join(', ')}: ${state}`, () => {
      for (const path of paths) {
        const { exists, hasData } = examinePath(root, path)
        assert.deepEqual([exists, hasData], [state !== 'missing', state === 'data'], path)
      }
    })
  }
})
