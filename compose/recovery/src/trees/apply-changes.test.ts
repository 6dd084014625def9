import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { Readable, Writable } from 'node:stream'
import { Channel } from 'rollcall-core/protocol/channel'
import { openInCopy } from '../mirror/copy-reading.ts'
import { applyChanges, ChangesDoNotFit } from './apply-changes.ts'
import type { Change } from './changes.ts'
import type { Metadata } from './tree.ts'

const { S_IFREG, S_IFDIR, S_IFLNK } = fs.constants
const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }
const file: Metadata = { ...owner, mode: S_IFREG | 0o777, mtime: '0', size: 0, detail: '', attributes: '' }
const directory: Metadata = { ...file, mode: S_IFDIR | 0o777 }
const symbolicLink = (detail: string): Metadata => ({ ...file, mode: S_IFLNK | 0o777, detail })

describe('changes that lead out of a copy', () => {
  let base: string
  let before: string
  const outside = (): string =>
    execFileSync('find', [`${base}/sibling`, '-printf', '%p %m %n %s %T@ %C@\\n'], { encoding: 'utf8' })
  beforeEach(() => {
    base = fs.mkdtempSync(`${tmpdir()}/apply-changes-`)
    fs.mkdirSync(`${base}/tree/directory`, { recursive: true })
    fs.mkdirSync(`${base}/sibling`)
    fs.writeFileSync(`${base}/sibling/x`, 'untouched')
    fs.symlinkSync('../sibling', `${base}/tree/to-directory`)
    fs.symlinkSync('../sibling/x', `${base}/tree/to-file`)
    before = outside()
  })
  afterEach(() => fs.rmSync(base, { recursive: true }))

  function apply(changes: unknown[]): Promise<void> {
    const lines = [...changes, null].map((change) => Buffer.from(`${JSON.stringify(change)}\n`))
    const target = { top: `${base}/tree`, scratch: `${base}/scratch`, isDurable: true }
    return applyChanges(target, new Channel(Readable.from(lines), new Writable()))
  }

  async function assertRefused(changes: unknown[]): Promise<void> {
    await assert.rejects(apply(changes), ChangesDoNotFit, JSON.stringify(changes))
    assert.equal(outside(), before)
  }

  const paths: Record<string, string> = {
    'a parent': '/../sibling/x',
    'a parent further down': '/directory/../../sibling/x',
    'no leading slash': '../sibling/x',
    'an empty name': '//../sibling/x',
    'a symbolic link': '/to-directory/x',
    'characters whose low bytes are dots': '/\u012e\u012e/sibling/x',
    'characters whose low bytes are slashes': '/..\u012fsibling\u012fx',
    'overlong UTF-8': '/\xc0\xae\xc0\xae/sibling/x',
    'percent signs': '/%2e%2e/sibling/x',
    'a zero byte': '/..\0/sibling/x',
  }
  for (const [title, path] of Object.entries(paths))
    it(`are refused for a path with ${title}`, async () => {
      const changes: Change[] = [
        ['hold', [path]],
        ['remove', path],
        ['put', path, file, 'new'],
        ['put', path, file, 'kept'],
        ['link', path, '/to-file'],
        ['link', '/name', path],
      ]
      for (const change of changes) await assertRefused([change])
    })

  it('cannot be read for the daily check either', () => {
    for (const path of ['/../sibling/x', '/to-directory/x', '/to-file', '/\u012e\u012e/sibling/x'])
      assert.equal(openInCopy(`${base}/tree`, path), undefined)
  })

  it('are refused for a path that is no string', () => assertRefused([['remove', ['/../sibling/x']]]))

  it('are refused if they treat a symbolic link as its target', async () => {
    await assertRefused([['put', '/to-file', file, 'kept']])
    await assertRefused([['put', '/to-directory', directory, 'kept']])
    await assertRefused([['put', '/to-directory/', directory, 'kept']])
    await assertRefused([
      ['hold', ['/to-file']],
      ['put', '/name', file, 0],
    ])
  })

  it('are refused if a symbolic link replaces an entry whose metadata is still due', async () => {
    await assertRefused([
      ['put', '/x', { ...file, size: 4 }, 'new'],
      ['zeros', 0, 4],
      ['put', '/x', symbolicLink('../sibling/x'), 'new'],
    ])
    await assertRefused([
      ['put', '/directory/x', file, 'new'],
      ['link', '/directory', '/to-directory'],
    ])
  })

  it('are refused if a symbolic link replaces the top', () =>
    assertRefused([
      ['put', '', symbolicLink('sibling'), 'new'],
      ['put', '/x', file, 'kept'],
    ]))

  it('are refused if the metadata has a further system call', () =>
    assertRefused([['put', '/x', { ...file, attributes: '\nhole 78 0 4' }, 'new']]))
})
