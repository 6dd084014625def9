/** How scripts/join.sh gets the images, starts the containers and waits for the cluster. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh starts the containers', () => {
  const host = new JoinStandIn()
  const run = (answers: string, words = '') => host.run({ file: settings, answers, words })
  /** The group of the socket is that of the user. */
  const withoutGroup = (output: string) => output.replace(/DOCKER_GID=\d+/, 'DOCKER_GID=GROUP')

  it('a member is shown the cluster, a name that a container found, and the next steps', () => {
    const { code, output } = run('', '10.0.78.9')
    assert.equal(code, 0, output)
    assertMentions(linesWith(output, 'host2.node.consul'), '10.0.77.16')
    matchSnapshot(withoutGroup(output))
  })

  it('a member of a secured cluster is told last how to use the token, with a command that works as typed', () => {
    const file = `${settings}COMPOSE_FILE=compose.yml:secure.yml\n`
    const answers = `"run "*"cd /data"*) echo protected ;; "ps -q "*service=registry*) echo c1 ;;
      *" -e CONSUL_HTTP_TOKEN "*"registry status") echo "with $CONSUL_HTTP_TOKEN" ;;`
    const { code, output } = host.run({ file, answers })
    assert.equal(code, 0, output)
    const lastLines = output.trim().split('\n').slice(-4)
    matchSnapshot(lastLines)
    const launcher = ['bash', '-c', `{ ${linesWith(output, 'CONSUL_HTTP_TOKEN')}; } <<<secret`]
    assertMentions(host.run({ answers, launcher }).output, 'with secret')
  })

  it('a member without a vote is told why, and how to check', () => {
    const { code, output } = run(agentSays('await-votes', { ok: false, obstacles: ['REASON'] }), '10.0.78.9')
    assert.equal(code, 0, output)
    assert.doesNotMatch(output, /is a voter/)
    matchSnapshot(linesWith(output, /REASON|Voter|list-peers/))
  })

  it('a host is no member before a leader is known, and says until when', () => {
    const members = `*"registry members") printf '%s a alive server\\n' host1 host2 ;;`
    const { code, output } = run(
      `${agentSays('await-member', { state: 'connected', servers: 2, expectedServers: 3 })} ${members}`,
      '10.0.78.9',
    )
    assert.equal(code, 0, output)
    assertMentions(linesWith(output, 'SERVERS'), 2)
    assert.doesNotMatch(output, /host2\.node\.consul/)
    matchSnapshot(withoutGroup(output))
  })

  it('recognizes a name conflict by its code', () => {
    const log =
      'Join failed: 1 error occurred: | * Failed to join 10.0.78.9:8301: any sentence [name-taken 10.0.78.9:8301], retrying in 16s'
    const { code, output, errors } = run(
      `${agentSays('await-member', { state: 'connected', servers: 3, expectedServers: 3 })} logs*) echo '${log}' ;;`,
      '10.0.78.9',
    )
    assert.equal(code, 1, output)
    assertMentions(errors, '--name')
  })

  it('a host that the cluster refuses is told why, and what to do', () => {
    const reason =
      'Failed to join 10.0.78.9:8301: the name "host1" is taken: 10.0.78.9:8301 has it [name-taken 10.0.78.9:8301]'
    const log = `    2026/12/21 16:53:26 [WARN] agent: Join failed: 1 error occurred: | * ${reason}, retrying in 16s`
    const { code, output, errors } = run(
      `${agentSays('await-member', { state: 'connected', servers: 3, expectedServers: 3 })} logs*) echo '${log}' ;;`,
      '10.0.78.9',
    )
    assert.equal(code, 1, output)
    assertMentions(errors, reason, '--name')
    matchSnapshot(errors)
  })

  it('names a command that fails where nobody thought of it', () => {
    const { code, errors } = run('*"inspect --format"*) exit 7 ;;', '--insecure')
    assert.equal(code, 7, errors)
    assertMentions(errors, 7)
    matchSnapshot(errors)
  })

  it('names the resolver that has port 53, and how to have it leave', () => {
    host.program('bin/ss', `#!/bin/sh\necho 'udp UNCONN 0 0 0.0.0.0:53 0.0.0.0:* users:(("dnsmasq",pid=12,fd=4))'\n`)
    const refused = 'Error starting userland proxy: listen tcp4 172.17.0.1:53: bind: address already in use'
    const { code, errors } = run(`*" up -d"*) echo '${refused}'; exit 1 ;;`)
    assert.equal(code, 1, errors)
    const advice = linesWith(errors, 'host-dns.sh dnsmasq --apply')
    assertMentions(advice, 12, '172.17.0.1:53')
    matchSnapshot(advice)
  })

  it('shows the end of what Compose said when it fails, and names the file with all', () => {
    const { code, errors } = run(`*" up -d"*) seq 50; echo ' Container rollcall-registry-1  Creating'; exit 1 ;;`)
    assert.equal(code, 1, errors)
    const [, rest = ''] = /^31\n(?:\d+\n){18}50\n(.*)/s.exec(errors) ?? assert.fail(errors)
    const [log] = /rollcall-log\.\w+/.exec(rest) ?? assert.fail(errors)
    assert.match(readFileSync(host.path(log), 'utf8'), /^1\n[\s\S]*Creating\n$/)
    matchSnapshot(rest.replace(log, 'LOG'))
  })

  it('loads the images of a released archive once, unless they are for another processor', () => {
    writeFileSync(host.path('images.tar.gz'), '')
    const engine = (kind: string) =>
      `*.Architecture*) echo amd64 ;; *Server.Arch*) echo ${kind} ;; load*) touch $0.loaded ;;`
    const loads = () => {
      rmSync(host.path('bin/docker.loaded'), { force: true })
      const { code, output } = run(engine('amd64'))
      assert.equal(code, 0, output)
      return existsSync(host.path('bin/docker.loaded'))
    }
    const { code, errors } = run(engine('arm64'))
    assert.equal(code, 1, errors)
    assertMentions(errors, 'amd64', 'arm64')
    matchSnapshot(errors)
    assert.deepEqual([loads(), loads()], [true, false])
  })

  it('builds images anew that were made from other sources, before anything is stopped', () => {
    mkdirSync(host.path('registry/src'), { recursive: true })
    const calls = host.path('calls')
    host.program(
      'scripts/images.sh',
      `#!/bin/sh\ncase $1 in --older) echo registry; echo registrator ;; *) echo "build $*" >>${calls} ;; esac\n`,
    )
    const { code, output } = run(`*" up "*) touch $0.started; echo up >>${calls} ;;`, '--insecure')
    assert.equal(code, 0, output)
    assert.equal(readFileSync(calls, 'utf8'), 'build registry registrator\nup\n')
    matchSnapshot(linesWith(output, /registry,? (and )?registrator/))
  })

  it('begins no second protected cluster on a host that has lost its data', () => {
    const file = `${settings}COMPOSE_FILE=compose.yml:secure.yml\n`
    const { code, errors } = host.run({ file, answers: '"run "*"cd /data"*) echo new ;;' })
    assert.equal(code, 1, errors)
    assertMentions(errors, 'scripts/join.sh --secure')
    matchSnapshot(errors)
  })

  it('has Docker start a registry again that scripts/leave.sh was about to take out', () => {
    const { code, output } = run('*RestartPolicy*) echo no ;; update*) echo "TOLD: $*" >&2 ;;')
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: update --restart=unless-stopped c1/)
  })

  it('--hand-out does so also where nothing is handed out unasked, and leaves no half of an archive', () => {
    const log = host.path('log')
    const answers = `"ps -aq"*) echo c1 ;; "run "*) exit 1 ;; create* | rm*) echo "$*" >>${log} ;;`
    const { code, errors } = run(answers, '--hand-out')
    assert.equal(code, 1, errors)
    assert.match(readFileSync(log, 'utf8'), /^create .* 10\.0\.78\.5:8510:8510 .*\nrm -fv rollcall-join-files\n$/m)
    matchSnapshot(errors)
  })
})
