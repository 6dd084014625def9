/** Scripts that need Linux, on a system that says it is another one. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { root } from '../architecture/source.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

/** `--help` does no harm where the refusal is missing. */
function refusalOf(script: string, system: string): string {
  const { status, stdout, stderr } = spawnSync('bash', ['-c', `${system}; source "$0" --help`, script], {
    cwd: root,
    encoding: 'utf8',
  })
  assert.deepEqual({ status, stdout }, { status: 1, stdout: '' }, stderr)
  return stderr
}

const demo = 'docker compose -f compose/demo/compose.yml up'

describe('scripts that need Linux', () => {
  for (const name of ['demo', 'hosts', 'join', 'leave', 'test', 'upgrade']) {
    const script = `scripts/${name}.sh`
    it(`${script} says so on macOS, and names the demo that runs there`, () => {
      assertMentions(refusalOf(script, 'OSTYPE=darwin24'), script, 'Linux', 'macOS', demo)
    })
  }

  it('name Windows and other systems', () => {
    const script = 'scripts/demo.sh'
    matchSnapshot(refusalOf(script, 'OSTYPE=msys'))
    assertMentions(refusalOf(script, 'OSTYPE=freebsd14.1'), script, 'Linux', 'freebsd14.1', demo)
  })

  it('name an old bash; it is all that keeps macOS from building images', () => {
    const refusesBash = (script: string, system: string) =>
      assertMentions(refusalOf(script, `${system} BASH_VERSION=3.2.57`), script, /bash/i, 4, '3.2.57', demo)
    refusesBash('scripts/demo.sh', 'OSTYPE=linux-musl')
    refusesBash('scripts/images.sh', 'OSTYPE=darwin24')
    refusesBash('scripts/release.sh', 'OSTYPE=darwin24')
  })
})
