/** How scripts/leave.sh reaches other hosts. They are folders on this machine, whose scripts/leave.sh reports how it was called. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, type JoinOptions, JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/leave.sh removes other hosts over SSH', () => {
  const host = new JoinStandIn()
  const awaitedHost = `$(sed -E 's/.*"hosts":\\["([^"]*)"\\].*/\\1/' <<<"\${!#}")`
  const installed = `"ps -aq"* | "ps -q"*) echo c1 ;; *Config.Image*) echo rollcall/registry ;; *Config.Env*) echo "NODE_NAME=$HOST" ;;
    *working_dir*) echo "$TMPDIR/$HOST's folder/compose" ;; *await-no-votes*) echo "$HOST waits for ${awaitedHost}" >>"$TMPDIR/calls"; echo true ;;`
  const leave = (words: string, { answers = '', ...options }: JoinOptions = {}) =>
    host.run({ script: 'leave.sh', words, answers: answers + installed, ...options })
  const calls = () =>
    existsSync(host.path('calls')) ? readFileSync(host.path('calls'), 'utf8').trim().split('\n') : []
  const install = (name: string, more = '') => {
    mkdirSync(host.path(`${name}'s folder/scripts`), { recursive: true })
    host.program(`${name}'s folder/scripts/leave.sh`, `echo $HOST leaves "$@" >>"$TMPDIR/calls"; ${more}`)
  }

  beforeEach(() => {
    for (const name of ['host2', 'host3']) install(name, 'echo leave: done')
    host.program(
      'bin/ssh',
      `#!/bin/bash
      [[ $* != *'-O exit'* ]] || exit 0
      target=\${@: -2:1}
      [[ $target != *down ]] || { echo 'No route to host' >&2; exit 255; }
      HOST=\${target##*[@/]} HOME=$TMPDIR exec sh -c "\${!#}"`,
    )
    host.program('bin/sudo', '#!/bin/sh\nshift; exec "$@"')
  })

  it('one at a time, each after the vote of the previous host is gone, and leaves this host alone', () => {
    const { code, output } = leave('--yes --purge user@host2 ssh://host3')
    assert.equal(code, 0, output)
    assert.deepEqual(calls(), ['host2 leaves --yes --purge', 'host3 waits for host2', 'host3 leaves --yes --purge'])
    assert.equal(output, 'leave: user@host2: done\nleave: ssh://host3: done\n')
  })

  it("and replaces the address of a removed host in this host's JOIN_IP", () => {
    mkdirSync(host.path("host2's folder/compose"))
    writeFileSync(host.path("host2's folder/compose/.env"), 'PUBLIC_IP=10.0.78.6\n')
    const answers = agentSays('members', [
      { name: 'host1', status: 'alive', address: '10.0.78.5', isVoter: true },
      { name: 'host2', status: 'leaving', address: '10.0.78.6', isVoter: false },
      { name: 'host3', status: 'alive', address: '10.0.78.7', isVoter: true },
    ])
    const { code, output, values } = leave('--yes user@host2', { file: `${settings}JOIN_IP=10.0.78.6\n`, answers })
    assert.equal(code, 0, output)
    assert.equal(values.JOIN_IP, '10.0.78.7')
  })

  it('and lets each host ask on a terminal', () => {
    install('host2', '[[ -t 0 ]] && read -r reply && echo "$reply" >>"$TMPDIR/calls"')
    const { code, output } = leave('--purge user@host2', { typed: 'no\n' })
    assert.deepEqual([code, calls()], [0, ['host2 leaves --purge', 'no']], output)
  })

  it('but stops at a host that refuses', () => {
    install('host2', 'exit 1')
    const { code, errors } = leave('user@host2 user@host3')
    assert.deepEqual([code, calls()], [1, ['host2 leaves']])
    matchSnapshot(errors)
  })

  it('but stops while a removed host still votes, even with --yes', () => {
    const { code, errors } = leave('--yes user@host2 user@host3', { answers: agentSays('await-no-votes', false) })
    assert.deepEqual([code, calls()], [1, ['host2 leaves --yes']])
    matchSnapshot(errors)
  })

  it('but stops again in the next run, when the containers of that host are gone', () => {
    const answers = `"ps -aq"*) [[ $HOST == host2 ]] || echo c1 ;;
      *await-no-votes*) echo "waits for ${awaitedHost}" >>"$TMPDIR/calls"; echo false ;;`
    const environment = { ROLLCALL_FOLDER: host.path("host2's folder") }
    host.program('bin/hostname', '#!/bin/sh\necho $HOST')
    assert.equal(leave('--yes user@host2 user@host3', { answers, environment }).code, 1)
    mkdirSync(host.path("host2's folder/compose"))
    writeFileSync(host.path("host2's folder/compose/.env"), 'NODE_NAME=renamed\n')
    assert.equal(leave('--yes user@host2 user@host3', { answers, environment }).code, 1)
    assert.deepEqual(calls(), ['host2 leaves --yes', 'waits for host2', 'host2 leaves --yes', 'waits for renamed'])
  })

  it('but changes no host unless all are ready', () => {
    const { code, errors } = leave('--restore-docker-dns user@host3 user@down user@host2 user@host4')
    assert.deepEqual([code, calls()], [1, []])
    assertMentions(linesWith(errors, 'user@down'), 'No route to host')
    matchSnapshot(errors.replace(/work for \S+/, 'work for USER'))
  })

  it('but not together with a host that is down', () => {
    const { code, errors } = leave('user@host2 host3')
    assert.deepEqual([code, calls()], [1, []])
    matchSnapshot(errors)
  })

  it('whose containers are gone', () => {
    const environment = { ROLLCALL_FOLDER: host.path("host2's folder") }
    const { code, output } = leave('--purge user@host2', { answers: '"ps -aq"*) ;;', environment })
    assert.deepEqual([code, calls()], [0, ['host2 leaves --purge']], output)
  })
})
