/** The systemd unit that scripts/join.sh installs. The script runs as the root of a namespace with its own /etc and /run. */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { JoinStandIn, linesWith, settings } from './join-stand-in.ts'
import { needNamespaces } from './namespaces.ts'

describe('scripts/join.sh blocks the ranges of the private network at boot', () => {
  const unshare = needNamespaces(['--mount'], 'mount --bind /usr /etc')
  const host = new JoinStandIn()
  const name = 'rollcall-routes.service'
  const unit = () => host.path(`etc/systemd/system/${name}`)
  const calls = () => readFileSync(host.path('bin/systemctl.calls'), 'utf8')
  beforeEach(() => {
    for (const each of ['etc', 'run']) mkdirSync(host.path(`${each}/systemd/system`), { recursive: true })
    // On Debian, awk is a link through /etc.
    symlinkSync(realpathSync('/usr/bin/awk'), host.path('bin/awk'))
    host.program('bin/systemctl', '#!/bin/sh\necho "$*" >>$0.calls')
  })
  const mounts = 'mount --bind "$0" /etc && mount --bind "$1" /run && shift && exec "$@"'
  const run = (words = '', runFolder = 'run') => {
    const { code, output } = host.run({
      file: `${settings}COMPOSE_FILE=compose.yml:network.yml\n`,
      words,
      answers: `*service=registrator*) echo c2 ;; "volume ls -q"*network-data) echo data ;; *Mountpoint*data) echo '/srv/100% docker/volumes/data/_data' ;;`,
      launcher: ['unshare', ...unshare, 'bash', '--norc', '-c', mounts, host.path('etc'), host.path(runFolder)],
    })
    assert.equal(code, 0, output)
    return output
  }

  it('with a unit that it announces once, and removes with the network', () => {
    matchSnapshot(linesWith(run(), name))
    assertMentions(readFileSync(unit(), 'utf8'), 'WorkingDirectory=/srv/100%% docker/volumes/data/_data')
    matchSnapshot(readFileSync(unit(), 'utf8'))
    assertMentions(calls(), `enable --quiet ${name}`)
    assert.doesNotMatch(run(), /rollcall-routes/)
    run('--no-network')
    assertMentions(calls(), `disable --quiet ${name}`)
    assert.equal(existsSync(unit()), false)
  })

  it("and drains the host at shutdown through the host's own engine, whichever context root has selected", () => {
    run()
    const text = readFileSync(host.path('etc/systemd/system/rollcall-shutdown.service'), 'utf8')
    assertMentions(text, /^Environment=DOCKER_CONTEXT=default$/m, /^ExecStop=.* docker exec /m)
  })

  it('and only warns if systemd refuses', () => {
    host.program('bin/systemctl', '#!/bin/sh\nexit 1')
    matchSnapshot(linesWith(run(), name))
  })

  it('but not on a host that was booted without systemd', () => {
    assert.doesNotMatch(run('', 'run/systemd/system'), /rollcall-routes/)
    assert.equal(existsSync(unit()), false)
  })
})
