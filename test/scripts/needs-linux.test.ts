/** Scripts that need Linux, on a system that says it is another one. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { root } from '../docker/hosts.ts'

/** `--help` does no harm where the refusal is missing. */
function refusalOf(script: string, system: string): string {
  const { status, stdout, stderr } = spawnSync('bash', ['-c', `${system}; source "$0" --help`, script], {
    cwd: root,
    encoding: 'utf8',
  })
  assert.deepEqual({ status, stdout }, { status: 1, stdout: '' }, stderr)
  return stderr
}

const refusal = (script: string, found: string, needs = 'Linux') =>
  `${script} needs ${needs}, and found ${found}; with Docker alone, the demo runs anywhere:\n` +
  '  docker compose -f compose/demo/compose.yml up\n'

describe('scripts that need Linux', () => {
  for (const name of ['demo', 'hosts', 'join', 'leave', 'test', 'upgrade']) {
    const script = `scripts/${name}.sh`
    it(`${script} says so on macOS, and names the demo that runs there`, () => {
      assert.equal(refusalOf(script, 'OSTYPE=darwin24'), refusal(script, 'macOS'))
    })
  }

  it('name Windows and other systems', () => {
    const script = 'scripts/demo.sh'
    assert.equal(refusalOf(script, 'OSTYPE=msys'), refusal(script, 'Windows'))
    assert.equal(refusalOf(script, 'OSTYPE=freebsd14.1'), refusal(script, 'freebsd14.1'))
  })

  it('name an old bash; it is all that keeps macOS from building images', () => {
    const refusesBash = (script: string, system: string) =>
      assert.equal(refusalOf(script, `${system} BASH_VERSION=3.2.57`), refusal(script, '3.2.57', 'bash 4 or newer'))
    refusesBash('scripts/demo.sh', 'OSTYPE=linux-musl')
    refusesBash('scripts/images.sh', 'OSTYPE=darwin24')
    refusesBash('scripts/release.sh', 'OSTYPE=darwin24')
  })
})
