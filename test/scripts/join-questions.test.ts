/** The questions that scripts/join.sh asks on a terminal. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { type JoinOptions, JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh on a terminal', () => {
  const host = new JoinStandIn()
  const run = (words: string, answers: string, typed?: string) => host.run({ file: settings, words, answers, typed })
  /** The terminal echoes the answer when it arrives, which may be before the question. */
  const withoutEcho = (output: string) =>
    output.replace(/(?<=^|\] )n\n/m, '').replace(/DOCKER_GID=\d+/, 'DOCKER_GID=GROUP')

  it('--secure says what it will change in a cluster that runs, and no changes nothing', () => {
    const answers = '"run "*"cd /data"*) echo open ;; "ps -aq"*service=registry*) echo c1 ;;'
    const { code, output, file } = run('--secure', answers, 'n\n')
    assert.deepEqual([code, file], [1, settings], output)
    assertMentions(linesWith(output, 'Y/n'), 30)
    matchSnapshot(withoutEcho(output))
  })

  describe('--secure does not lose the management token', () => {
    const savedToken = () => host.path('management-token')
    /** Runs the commands of the agent's container on this machine. */
    const answers = `"run "*"cd /data"*) echo open ;; "ps -aq"*service=registry*) echo c1 ;; "run "*/credentials*) cat ;;
      exec*management-token | exec*"registry secure") shift 4; PATH=$TMPDIR/agent:$PATH exec "\${@/#\\/data/$TMPDIR}" ;;`
    const secure = (program: string, options: JoinOptions = {}) => {
      mkdirSync(host.path('agent'), { recursive: true })
      host.program(
        'agent/registry',
        `#!/bin/sh\n[ ! -e $0.ran ] || exit 0\ntouch $0.ran; echo 'Management token: SECRET'; ${program}`,
      )
      return host.run({ file: settings, words: '--secure', answers, typed: 'y\n', ...options })
    }

    it('which it repeats at the end, and does not keep', () => {
      const { code, output } = secure('')
      assert.deepEqual([code, existsSync(savedToken())], [0, false], output)
      matchSnapshot(linesWith(output, 'SECRET'))
    })

    it('if the attempt that creates the token fails afterwards', () => {
      const { code, output } = secure('exit 1', { typed: undefined })
      assert.equal(code, 0, output)
      assert.match(output, /^Management token.*: SECRET$/m)
    })

    it('if nobody answers the prompt', () => {
      const timeout = '() { [[ $* != *Y/n* ]] || return 142; builtin read "$@"; }'
      const { code, output } = secure('', { environment: { 'BASH_FUNC_read%%': timeout, SHELL: '/bin/bash' } })
      assert.equal(code, 0, output)
      assert.deepEqual([readFileSync(savedToken(), 'utf8'), statSync(savedToken()).mode & 0o777], ['SECRET\n', 0o600])
      matchSnapshot(linesWith(output, /copy of the management|management-token/))
    })

    it('if the script is killed', () => {
      const launcher = ['bash', '-c', 'echo $$ >"$TMPDIR/pid"; exec "$0" "$@"']
      assert.doesNotMatch(secure('kill -KILL $(cat "$TMPDIR/pid")', { typed: undefined, launcher }).output, /SECRET/)
      const { output } = secure('', { typed: undefined })
      assert.match(output, /^Management token.*: SECRET$/m)
    })

    it('and says where it is in a later run', () => {
      writeFileSync(savedToken(), 'SECRET\n')
      const file = `${settings}COMPOSE_FILE=compose.yml:secure.yml\n`
      const { output } = secure('', { file, answers: answers.replace('echo open', 'echo protected') })
      assertMentions(output, 'cat /data/management-token')
      assert.doesNotMatch(output, /SECRET|was printed/)
      assert.ok(existsSync(savedToken()))
    })

    it('and takes the end of the input for no', () => {
      const { code, output, file } = secure('', { typed: '\x04' })
      assert.deepEqual([code, file], [1, settings], output)
    })
  })

  it('an upgrade says what it will change, and no starts nothing', () => {
    const images =
      '*"{{.Image}} c1") echo old ;; *"{{.Id}} rollcall/"*) echo new ;; *image.version*old) echo 0.4.0 ;; *image.version*) echo 0.5.0 ;;'
    const answers = `"volume ls"*) echo compose ;; *Config.Image*) echo rollcall/registry ;; "ps -aq"*) echo c1 ;; ${images}`
    const { code, output } = run('', answers, 'n\n')
    assert.deepEqual([code, existsSync(host.path('bin/docker.started'))], [1, false], output)
    const changes = linesWith(output.slice(0, output.indexOf('Y/n')), /0\.4\.0.*0\.5\.0/)
    assertMentions(changes, /\bagent\b/, 'registrator')
    assertMentions(output, 'Y/n')
  })
})
