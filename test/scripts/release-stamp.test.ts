/** scripts/release.sh in a small clone that has no package scripts, so that it stops right after its check of the tests. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'

describe('the tests that scripts/release.sh requires', () => {
  let clone: string
  const shell = (script: string) => execFileSync('bash', ['-c', script], { cwd: clone, stdio: 'pipe' })
  const passAllTests = () =>
    shell('source scripts/test/release-stamp.sh && mkdir -p .cache && working_tree_hash >"$release_stamp"')
  const release = (...words: string[]) => spawnSync(join(clone, 'scripts/release.sh'), words, { encoding: 'utf8' })
  function begins(...words: string[]): boolean {
    rmSync(join(clone, 'dist'), { recursive: true, force: true })
    release(...words)
    return existsSync(join(clone, 'dist/release'))
  }

  beforeEach(() => {
    clone = mkdtempSync(join(tmpdir(), 'rollcall stamp '))
    for (const path of ['release.sh', 'test/release-stamp.sh', 'host/needs-linux.sh', 'host/progress.sh']) {
      cpSync(join(root, 'scripts', path), join(clone, 'scripts', path))
    }
    writeFileSync(join(clone, '.gitignore'), '.cache/\ndist/\n')
    writeFileSync(join(clone, 'package.json'), '{}\n')
    shell('git init -q && git add package.json')
  })
  afterEach(() => rmSync(clone, { recursive: true }))

  it('are named when they have not passed', () => {
    const { status, stderr } = release()
    assert.equal(status, 1)
    assertMentions(stderr, 'scripts/test.sh --all', '--untested')
    assert.equal(begins(), false)
  })

  it('count for the files that they passed on, also after a commit', () => {
    passAllTests()
    assert.equal(begins(), true)
    shell(
      'git add -A && git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm release',
    )
    assert.equal(begins(), true)
  })

  for (const change of ['echo >>package.json', 'touch "new file"', 'rm package.json', 'rm -r .git']) {
    it(`no longer count after: ${change}`, () => {
      passAllTests()
      shell(change)
      assert.equal(begins(), false)
    })
  }

  it('are not needed with --untested or --images', () => {
    assert.deepEqual([begins('--untested'), begins('--images')], [true, true])
  })
})
