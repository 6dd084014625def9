/** How scripts/join.sh brings its files to a second host, which is a folder on this machine with stand-ins of its own. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../docker/hosts.ts'
import { assertMentions } from '../mentions.ts'
import { JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh sets up another host', () => {
  const host = new JoinStandIn()
  const folder = () => host.path("host2's folder")
  const answers = `*Server.Arch*) echo amd64 ;; *"cp "*:/files) cp -r "$2" "$TMPDIR/files" ;; save*) echo "$*" >>"$TMPDIR/saved" ;;
    "run "*images.tar.gz*) cat >/dev/null; sha256sum </dev/null ;; "logs -f"*) echo listens ;;`

  beforeEach(() => {
    mkdirSync(host.path('host2'))
    host.program('host2/hostname', '#!/bin/sh\necho host2')
    host.program('host2/ip', readFileSync(host.path('bin/ip'), 'utf8').replaceAll('10.0.78.5', '10.0.78.6'))
    // The stand-in for docker keeps its state next to the path by which it is called.
    host.program('host2/docker', '#!/bin/bash\nsource "$TMPDIR/bin/docker"')
    host.program('host2/curl', `#!/bin/bash\nurl=\${!#}; cp "$TMPDIR/files/\${url#*:8510/}" "\${@: -2:1}"`)
    host.program('bin/on-host2', `#!/bin/bash\nPATH=$TMPDIR/host2:$PATH ROLLCALL_FOLDER="${folder()}" exec "$@"`)
    host.program('bin/ssh', `#!/bin/bash\n[[ $* == *'-O exit'* ]] || exec on-host2 sh -c "\${!#}"`)
    host.program('bin/sudo', '#!/bin/sh\nexit 1')
  })

  function assertMember(): void {
    assert.deepEqual(readdirSync(join(folder(), 'scripts/host')), readdirSync(join(root, 'scripts/host')))
    assertMentions(readFileSync(join(folder(), 'compose/.env'), 'utf8'), 'NODE_NAME=host2', 'JOIN_IP=10.0.78.5')
  }

  it('over ssh', () => {
    const { code, output } = host.run({ file: settings, words: 'user@host2', answers })
    assert.equal(code, 0, output)
    assertMentions(linesWith(output, 'SSH'), 'host2', '10.0.78.6')
    assertMember()
  })

  it('over ssh in a secured cluster, with the allowed sources of this host', () => {
    const { code, output } = host.run({ words: '--allow-from 192.0.2.0/24 user@host2', answers })
    assert.equal(code, 0, output)
    assertMentions(readFileSync(join(folder(), 'compose/.env'), 'utf8'), 'secure.yml', 'ALLOW_FROM=192.0.2.0/24')
  })

  it('over ssh with --insecure on public addresses, which it allows on both hosts', () => {
    for (const name of ['bin/ip', 'host2/ip'])
      host.program(name, readFileSync(host.path(name), 'utf8').replaceAll('10.0.78.', '203.0.113.'))
    const { code, output, values } = host.run({ words: '--insecure user@host2', answers })
    assert.equal(code, 0, output)
    assert.equal(values.ALLOW_FROM, '203.0.113.6')
    const itsSettings = readFileSync(join(folder(), 'compose/.env'), 'utf8')
    assertMentions(itsSettings, 'ALLOW_FROM=203.0.113.6', 'JOIN_IP=203.0.113.5')
    assert.doesNotMatch(itsSettings, /secure\.yml/)
  })

  it('over ssh, and waits once for the votes of all hosts', () => {
    const votes = `*await-votes*'["host1","host2"]'*) echo '{"ok":false,"obstacles":["REASON"]}' ;;`
    const { code, output } = host.run({ file: settings, words: 'user@host2', answers: votes + answers })
    assert.deepEqual([code, linesWith(output, 'REASON')], [0, ['join: warning: REASON']], output)
  })

  it('over ssh as a non-voting server, while this host keeps its vote', () => {
    const itsSettings = () => readFileSync(join(folder(), 'compose/.env'), 'utf8')
    const { code, output, values } = host.run({ file: settings, words: '--no-vote user@host2', answers })
    assert.deepEqual([code, values.READ_REPLICA], [0, undefined], output)
    assertMentions(itsSettings(), 'READ_REPLICA=yes')
    assertMentions(linesWith(output, 'non-voting'), 'host2')
    rmSync(host.path('host2/docker.started'))
    assert.equal(host.run({ words: 'user@host2 --vote', answers }).code, 0)
    assert.doesNotMatch(itsSettings(), /READ_REPLICA=yes/)
  })

  it('over ssh only with the management token, and says where an interrupted run has saved it', () => {
    const saved = `"ps -aq"*) [[ $PATH == */host2:* ]] || echo c1 ;; *"cat /data/management-token") echo SECRET ;;
      "cp "*node.json*) echo '"cluster": "id"' >"$TMPDIR/node.json"; tar -cC "$TMPDIR" node.json ;; *join-token*) exit 1 ;;
      "run "*"cd /data"*) echo protected ;; "run "*/credentials*) cat ;;`
    for (const file of [settings, `${settings}COMPOSE_FILE=compose.yml:secure.yml\n`]) {
      const { code, output, errors } = host.run({ file, words: '--secure user@host2', answers: saved + answers })
      assert.equal(code, 1, output)
      assertMentions(errors, 'CONSUL_HTTP_TOKEN')
      assertMentions(output, 'cat /data/management-token')
    }
  })

  it('over ssh only if the ports between the hosts are open', () => {
    const closed = '*closed-ports*10.0.78.6*) echo 10.0.78.6/8301/udp ;;'
    const { code, errors } = host.run({ file: settings, words: 'user@host2', answers: closed + answers })
    assert.deepEqual([code, existsSync(folder())], [1, false], errors)
    assertMentions(linesWith(errors, '8301/udp'), 'host1', 'host2')
  })

  it('only if that host meets the requirements, which it checks before it copies anything', () => {
    const is32Bit = '[[ $* != *Server.Arch* ]] || exec echo arm'
    host.program('host2/docker', `#!/bin/bash\n${is32Bit}\nsource "$TMPDIR/bin/docker"`)
    const overSsh = host.run({ file: settings, words: 'user@host2', answers })
    host.run({ words: '--hand-out', answers: `"ps -aq"*) echo c1 ;; ${answers}` })
    const withCommand = host.run({ answers, launcher: ['sh', '-c', 'on-host2 sh "$TMPDIR/files/join"'] })
    for (const { code, errors } of [overSsh, withCommand]) {
      assert.deepEqual([code, existsSync(folder())], [1, false], errors)
      assertMentions(errors, '32-bit')
    }
  })

  it('with only the current images, so that the other host keeps its own for a rollback', () => {
    host.program('host2/docker', '#!/bin/bash\n[[ $* != *RootFS* ]] || exit 1\nsource "$TMPDIR/bin/docker"')
    host.run({ file: settings, words: 'user@host2', answers })
    const overSsh = readFileSync(host.path('saved'), 'utf8')
    host.run({ words: '--hand-out', answers: `"ps -aq"*) echo c1 ;; ${answers}` })
    const handedOut = readFileSync(host.path('saved'), 'utf8').slice(overSsh.length)
    for (const commands of [overSsh, handedOut]) assert.match(commands, /^(save( rollcall\/\w+:latest)+\n)+$/)
  })

  it('with the files that it hands out', () => {
    const first = host.run({ file: settings, words: '--hand-out', answers: `"ps -aq"*) echo c1 ;; ${answers}` })
    assert.equal(first.code, 0, first.output)
    const launcher = ['sh', '-c', 'on-host2 sh "$TMPDIR/files/join" --with app']
    const { code, output } = host.run({ answers, launcher })
    assert.equal(code, 0, output)
    assertMember()
  })
})
