/** How scripts/join.sh --docker-dns changes /etc/docker/daemon.json, and scripts/leave.sh undoes that. Both run as the root of a namespace with its own /etc. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { installerCall } from './installer-process.ts'
import { type JoinOptions, JoinStandIn, linesWith, settings } from './join-stand-in.ts'
import { needNamespaces } from './namespaces.ts'

describe('scripts/join.sh --docker-dns', () => {
  const unshare = needNamespaces(['--mount'], 'mount --bind /usr /etc')
  const host = new JoinStandIn()
  const daemonFile = () => host.path('etc/docker/daemon.json')
  const launcher = () => ['unshare', ...unshare, 'sh', '-c', 'mount --bind "$0" /etc && exec "$@"', host.path('etc')]
  const restart = () => `echo nameserver 172.17.0.1 >${host.path('bin/docker.resolv')}`
  const apply = (text: string, systemctl: string, more = '') => {
    mkdirSync(host.path('etc/docker'), { recursive: true })
    writeFileSync(daemonFile(), text)
    writeFileSync(host.path('etc/resolv.conf'), 'nameserver 10.0.77.1\n')
    // On Debian, awk is a link through /etc.
    symlinkSync(realpathSync('/usr/bin/awk'), host.path('bin/awk'))
    host.program('bin/systemctl', `#!/bin/sh\n[ $1 = restart ] || exit\n${systemctl}\n`)
    return host.run({
      file: settings + more,
      words: '--docker-dns',
      answers: `*.node.consul*) ;; *"--entrypoint grep"*) cat $0.resolv ;;`,
      launcher: launcher(),
    })
  }

  it('keeps the settings and name servers that are there, however the file was saved', () => {
    const { code, output } = apply(
      '\ufeff{\r\n"dns": ["10.1.1.1"],\r\n"mtu": 1400\r\n}',
      restart(),
      'RECURSOR=10.1.1.1\n',
    )
    assert.equal(code, 0, output)
    assert.deepEqual(JSON.parse(readFileSync(daemonFile(), 'utf8')), { dns: ['172.17.0.1', '10.1.1.1'], mtu: 1400 })
  })

  it('is suggested without a warning by a run that does not restart Docker', () => {
    const script = installerCall('join/container-dns', "assert.ok(!agreesToDockerDns({ dnsBind: '172.17.0.1' }))")
    host.program('bin/docker', '#!/bin/sh')
    const env = { PATH: `${host.path('bin')}:/usr/bin:/bin` }
    const output = execFileSync('bash', ['--norc', '-c', script], { env, encoding: 'utf8' })
    assert.doesNotMatch(output, /warning/)
    matchSnapshot(output)
  })

  it('keeps the backup of a run that was interrupted before the restart', () => {
    mkdirSync(host.path('etc/docker'), { recursive: true })
    writeFileSync(`${daemonFile()}.before-rollcall`, '{"mtu":1400}')
    const { code, output } = apply('{"mtu":1400,"dns":["172.17.0.1"]}', restart())
    assert.deepEqual([code, readFileSync(`${daemonFile()}.before-rollcall`, 'utf8')], [0, '{"mtu":1400}'], output)
  })

  it('lets no more users read the backup than the file', () => {
    mkdirSync(host.path('etc/docker'), { recursive: true })
    writeFileSync(daemonFile(), '', { mode: 0o600 })
    writeFileSync(`${daemonFile()}.before-rollcall`, '{}', { mode: 0o644 })
    const { code, output } = apply('{"mtu":1400}', restart())
    assert.deepEqual([code, statSync(`${daemonFile()}.before-rollcall`).mode & 0o777], [0, 0o600], output)
  })

  for (const [title, text, systemctl, fact] of [
    ['is no JSON', '{ "mtu": 1400, }', '', 'JSON'],
    ['names servers that the registry would not ask', '{"dns":["10.1.1.1"]}', '', 'RECURSOR=10.1.1.1'],
    ['keeps Docker from starting', '{"mtu":1400}', 'exit 1', '172.17.0.1'],
    ['is not the one that Docker reads', '{"mtu":1400}', '', '172.17.0.1'],
  ] as const) {
    it(`leaves a file as it was that ${title}`, () => {
      const { code, output, errors } = apply(text, systemctl)
      assert.deepEqual([code, readFileSync(daemonFile(), 'utf8')], [1, text], output)
      assertMentions(errors, '/etc/docker/daemon.json', fact)
      matchSnapshot(errors)
    })
  }

  describe('is undone by scripts/leave.sh', () => {
    const original = '{ "mtu": 1400 }'
    const text = () => readFileSync(daemonFile(), 'utf8')
    const hasRestarted = () => existsSync(host.path('bin/docker.resolv'))
    const edit = () => writeFileSync(daemonFile(), text().replace('1400', '1300'))
    const leave = (words: string, { answers = '', ...options }: JoinOptions = {}) =>
      host.run({ script: 'leave.sh', words, answers, launcher: launcher(), ...options })
    beforeEach(() => {
      assert.equal(apply(original, restart()).code, 0)
      rmSync(host.path('bin/docker.resolv'))
    })

    for (const [title, words, typed, restores] of [
      ['with an option', '--restore-docker-dns', undefined, true],
      ['after a yes', '', 'y\n', true],
      ['but not after Enter', '', '\n', false],
      ['but not by --yes', '--yes', 'y\n', false],
      ['but not without a terminal', '', undefined, false],
    ] as const) {
      it(title, () => {
        const { code, output } = leave(words, { typed })
        assert.deepEqual([code, text() === original, hasRestarted()], [0, restores, restores], output)
        assert.equal(existsSync(`${daemonFile()}.before-rollcall`), !restores)
        assertMentions(output, 'restarts all containers')
        assert.equal(output.includes('FOLDER/scripts/leave.sh --restore-docker-dns'), !restores)
      })
    }

    it('which keeps what the user has changed since', () => {
      edit()
      const { code, output } = leave('--restore-docker-dns')
      assert.deepEqual([code, JSON.parse(text())], [0, { mtu: 1300 }], output)
      matchSnapshot(linesWith(output, /restart/))
    })

    it('or by the command that it prints after --purge', () => {
      edit()
      const [command = ''] = linesWith(leave('--purge --yes').output, 'systemctl restart docker')
      const [program = '', ...words] = launcher()
      execFileSync(program, [...words, 'sh', '-c', command], { env: { PATH: `${host.path('bin')}:/usr/bin:/bin` } })
      assert.deepEqual([JSON.parse(text()), hasRestarted()], [{ mtu: 1300 }, true])
      assert.deepEqual(readdirSync(dirname(daemonFile())), ['daemon.json'])
    })

    const cases: [title: string, prepare: () => void, answers?: string][] = [
      ['Docker does not start without the setting', () => host.program('bin/systemctl', '#!/bin/sh\nexit 1')],
      ['the user has made the setting', () => rmSync(`${daemonFile()}.before-rollcall`)],
      ['the restart would remove a container', () => {}, '"ps -q") echo c7 ;; *AutoRemove*) echo /job ;;'],
    ]
    for (const [title, prepare, answers = ''] of cases) {
      it(`unless ${title}`, () => {
        prepare()
        const before = text()
        const { code, output, errors } = leave('--restore-docker-dns', { answers })
        assert.deepEqual([code, text(), hasRestarted()], [1, before, false], output)
        matchSnapshot(errors)
      })
    }
  })
})
