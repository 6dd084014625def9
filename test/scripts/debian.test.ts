/** How scripts/tools/debian.sh installs packages, with a stand-in for apt-get. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

describe('debian_install', () => {
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-debian-install-'))
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const install = (aptGet: string, ...packages: string[]) => {
    writeFileSync(join(folder, 'apt-get'), `#!/bin/bash\necho "$*" >>${folder}/calls\n${aptGet}\n`, { mode: 0o755 })
    writeFileSync(join(folder, 'apt-cache'), '#!/bin/bash\n[[ $2 == docker.io ]]\n', { mode: 0o755 })
    const { status, stderr } = spawnSync(
      'bash',
      ['-c', `source ${root}/scripts/tools/debian.sh; debian_install "$@"`, 'bash', ...packages],
      {
        encoding: 'utf8',
        env: { ...process.env, TMPDIR: folder, PATH: `${folder}:${process.env.PATH}` },
      },
    )
    return { status, stderr, calls: readFileSync(join(folder, 'calls'), 'utf8') }
  }

  it('waits while another program has a lock of apt, and names the program', () => {
    const lock = 'Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (unattended-upgr)'
    const locked = `[[ -e ${folder}/free ]] || { touch ${folder}/free; echo "E: ${lock}" >&2; exit 100; }`
    const { status, stderr } = install(locked, 'redis-server')
    assert.equal(status, 0, stderr)
    matchSnapshot(stderr.split('\n').find((line) => line.includes(lock)))
  })

  it('says what apt said when it fails', () => {
    const { status, stderr } = install('echo "E: Unable to locate package nosuch" >&2; exit 100', 'nosuch')
    assert.equal(status, 1)
    assertMentions(stderr, 'E: Unable to locate package nosuch\n')
    matchSnapshot(
      stderr
        .trim()
        .split('\n')
        .at(-1)
        ?.replace(new RegExp(`${folder}/rollcall-install\\.\\w+`), 'LOG'),
    )
  })

  it('takes the first package that this release has', () => {
    const { calls } = install('', 'docker-cli|docker.io')
    assert.match(calls, / docker\.io$/m)
  })
})
