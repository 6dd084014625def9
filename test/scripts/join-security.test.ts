/** When scripts/join.sh secures a cluster, and which sources it allows in an unsecured cluster. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { type JoinOptions, JoinStandIn, linesWith, probeFinds, settings } from './join-stand-in.ts'

const secured = 'compose.yml:secure.yml'
const hasVolume = '"volume ls"*) echo compose ;; *Config.Image*) echo rollcall/registry ;;'
/** The volume of an agent that has never run. */
const hasUnusedVolume = `${hasVolume} "run "*"echo unused"*) echo unused ;;`

describe('scripts/join.sh and security', () => {
  const host = new JoinStandIn()

  const table: [title: string, options: JoinOptions, composeFile: string | undefined][] = [
    ['secures a new cluster without a terminal', {}, secured],
    ['secures a new cluster on a terminal, without a question', { typed: 'n\n' }, secured],
    ['secures a new cluster after an interrupted run', { file: settings, answers: hasUnusedVolume }, secured],
    ['leaves a new cluster unsecured with --insecure', { words: '--insecure' }, undefined],
    ['leaves an existing cluster unsecured', { file: settings, answers: hasVolume }, undefined],
    ['joins an unsecured cluster without an option', { words: '10.0.78.9' }, undefined],
    ['joins a secured cluster with only the token', { words: '10.0.78.9 server.SECRET.FINGERPRINT' }, secured],
    ['keeps a secured cluster secured with --insecure', { words: '--insecure', ...securedMember() }, secured],
  ]
  for (const [title, options, composeFile] of table)
    it(title, () => {
      const { code, output, values } = host.run(options)
      assert.equal(code, 0, output)
      assert.equal(values.COMPOSE_FILE, composeFile)
      assert.doesNotMatch(output, /Y\/n/)
    })

  function securedMember(): JoinOptions {
    return { file: `${settings}COMPOSE_FILE=${secured}\n`, answers: '"run "*"cd /data"*) echo protected ;;' }
  }

  describe('with --copy-tokens', () => {
    const run = (answers = '') =>
      host.run({
        ...securedMember(),
        words: '--copy-tokens',
        answers: `${answers} *State.Running*) echo true ;; "ps "*service=registry*) echo a1 ;; "exec "*" cat "*) echo secret ;;`,
      })

    it('fills the volumes of the programs, and starts no service', () => {
      const { code, output } = run('"run "*/credentials*) cat >/dev/null; echo "TOLD: $*" >&2 ;;')
      assert.equal(code, 0, output)
      assertMentions(output, 'registrator-credentials:/credentials', 'client-credentials:/credentials')
      assert.equal(existsSync(host.path('bin/docker.started')), false)
    })

    it('refuses while Traefik has a token that the rotation ends', () => {
      const { code, output } = run('*Config.Env*rollcall-traefik) echo CONSUL_HTTP_TOKEN_FILE=/credentials/token ;;')
      assert.equal(code, 1)
      assertMentions(output, 'Traefik')
    })
  })

  it('plans to secure only a new cluster, also if the data of an agent is in no volume', () => {
    const planWith = (answers: string) => host.run({ file: settings, words: '--dry-run', answers }).output
    assertMentions(planWith(''), 'secured cluster')
    const existing = planWith('"ps -aq"*) echo c1 ;;')
    assertMentions(existing, "Start Rollcall's containers")
    assert.doesNotMatch(existing, /secured cluster/)
  })

  it('does not secure an existing cluster whose data appears only with the container', () => {
    const { code, errors, values } = host.run({ file: settings, answers: '"run "*"cd /data"*) echo open ;;' })
    assert.equal(code, 1, errors)
    assert.equal(values.COMPOSE_FILE, undefined)
    assertMentions(errors, 'existing', '--secure')
  })

  it('says how to join a secured cluster, before it writes a file', () => {
    const { code, errors, file } = host.run({ words: '10.0.78.9', answers: probeFinds('admission', 'needs-token') })
    assert.equal(code, 1, errors)
    assert.equal(file, undefined)
    assertMentions(errors, 'registry secure join-token', 'scripts/join.sh 10.0.78.9 TOKEN')
    matchSnapshot(errors)
  })

  describe('the management token of a new cluster', () => {
    const savedToken = () => host.path('management-token')
    /** Runs the commands of the agent's image on this machine. */
    const answers = `"run "*management-token*) while [[ $1 != --entrypoint ]]; do shift; done; program=$2; shift 3
        PATH=$TMPDIR/agent:$PATH exec $program "\${@/#\\/data/$TMPDIR}" ;;
      exec*management-token) shift 4; exec "\${@/#\\/data/$TMPDIR}" ;;`
    beforeEach(() => {
      mkdirSync(host.path('agent'))
      host.program('agent/registry', "#!/bin/sh\necho 'Management token: SECRET'")
    })

    it('is printed and kept on the host without a terminal', () => {
      const { code, output } = host.run({ answers })
      assert.equal(code, 0, output)
      assertMentions(output, 'Management token: SECRET', 'cat /data/management-token')
      assert.equal(readFileSync(savedToken(), 'utf8'), 'SECRET\n')
      assert.equal(statSync(savedToken()).mode & 0o777, 0o600)
    })

    it('is repeated at the end and not kept on a terminal', () => {
      const { code, output } = host.run({ answers, typed: '' })
      assert.equal(code, 0, output)
      assert.equal(linesWith(output, 'SECRET').length, 2)
      assert.equal(existsSync(savedToken()), false)
    })
  })

  describe('on a public address', () => {
    const own = '203.0.113.5'
    const member = '203.0.113.9'
    beforeEach(() =>
      host.program('bin/ip', readFileSync(host.path('bin/ip'), 'utf8').replaceAll('10.0.78.', '203.0.113.')),
    )

    it('creates a secured cluster without a list', () => {
      const { code, output, values } = host.run()
      assert.equal(code, 0, output)
      assert.equal(values.ALLOW_FROM, undefined)
    })

    it('refuses a new unsecured cluster without a list, and prints a command that works', () => {
      const { code, errors, file } = host.run({ words: '--insecure' })
      assert.equal(code, 1, errors)
      assert.equal(file, undefined)
      matchSnapshot(errors)
      const [, words = ''] = /scripts\/join\.sh (.*)$/.exec(errors.trim()) ?? assert.fail(errors)
      const second = host.run({ words })
      assert.equal(second.code, 0, second.output)
      assert.equal(second.values.ALLOW_FROM, own)
      matchSnapshot(linesWith(second.output, /warning|--allow-from/))
    })

    it('keeps an existing unsecured cluster running without a list', () => {
      const { code, output, values } = host.run({ file: `NODE_NAME=host1\nPUBLIC_IP=${own}\n`, answers: hasVolume })
      assert.equal(code, 0, output)
      assert.equal(values.ALLOW_FROM, undefined)
    })

    it('allows the member of an unsecured cluster, so that the new agent starts', () => {
      const { code, output, values } = host.run({ words: member })
      assert.equal(code, 0, output)
      assert.equal(values.ALLOW_FROM, member)
    })

    it('says what to run on a member that refuses this address, before it writes a file', () => {
      const { code, errors, file } = host.run({ words: member, answers: probeFinds('admission', 'refuses-source') })
      assert.equal(code, 1, errors)
      assert.equal(file, undefined)
      assertMentions(errors, `--allow-from ${own}`)
      matchSnapshot(errors)
    })
  })
})
