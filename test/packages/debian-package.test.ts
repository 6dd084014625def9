/** The Debian package as its users have it: in a Debian without Node, under a systemd that runs. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '../until.ts'
import { DebianMachine } from './debian-machine.ts'
import { canMakePackages, debianPackages, explainSkip, versions } from './debian-packages.ts'

/** Makes systemd read the units, which are changed to name the program where it is unpacked. */
function verifyUnits(archive: string): void {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-units-'))
  execFileSync('dpkg-deb', ['--extract', archive, folder])
  const units = ['rollcall', 'registrator'].map((name) => {
    const unit = join(folder, `${name}.service`)
    const text = readFileSync(join(folder, `usr/lib/systemd/system/${name}.service`), 'utf8')
    writeFileSync(unit, text.replaceAll('=/usr/bin/re', `=${folder}/usr/bin/re`))
    return unit
  })
  const { stdout, stderr, status } = spawnSync('systemd-analyze', ['verify', '--man=no', ...units], {
    encoding: 'utf8',
  })
  rmSync(folder, { recursive: true })
  assert.deepEqual({ output: stdout + stderr, status }, { output: '', status: 0 })
}

describe('the Debian package', () => {
  let machine: DebianMachine | undefined

  before(async function () {
    if (!canMakePackages()) {
      explainSkip('there is no dpkg-deb here')
      return this.skip()
    }
    const packages = await debianPackages()
    const booting = new DebianMachine(packages)
    const reason = await booting.booted()
    if (reason === true) {
      machine = booting
      return
    }
    await booting.end()
    verifyUnits(join(packages, `rollcall_${versions[0]}_amd64.deb`))
    explainSkip(`systemd does not run here, so its units were only verified: ${reason}`)
    this.skip()
  })
  after(() => machine?.end())

  const run = (...words: string[]) => (machine as DebianMachine).do(...words)
  const file = (version: string) => `/packages/rollcall_${version}_amd64.deb`

  it('apt installs it, and the agent serves as a user of its own', async () => {
    await run('apt-get', 'install', '--yes', file(versions[0]))
    assert.equal((await run('systemctl', 'is-active', 'rollcall')).trim(), 'active')
    await run('registry', 'kv', 'put', 'color', 'blue')
    const [, id = ''] = /=(\d+)/.exec(await run('systemctl', 'show', '--property=MainPID', 'rollcall')) ?? []
    assert.equal((await run('ps', '-o', 'user=', '-p', id)).trim(), 'rollcall')
  })

  it("the Docker plugin makes systemd start the context's proxy, until it disconnects", async () => {
    const script = (path: string, text: string) =>
      run('sh', '-c', 'printf "#!/bin/bash\\n%s\\n" "$1" >"$0" && chmod +x "$0"', path, text)
    // Stand-ins for Docker's command line, and for an engine without containers.
    await script('/usr/local/bin/docker', 'true')
    await script(
      '/usr/local/bin/engine',
      `while read -r line && ((\${#line} > 1)); do :; done; printf 'HTTP/1.1 200 OK\\r\\nConnection: close\\r\\n\\r\\n[]'`,
    )
    await run(
      'systemd-run',
      'systemd-socket-activate',
      '--inetd',
      '--accept',
      '-l',
      '/run/engine.sock',
      '/usr/local/bin/engine',
    )
    await until('the engine', () => run('ls', '/run/engine.sock'))
    const plugin = (...words: string[]) =>
      run(
        'env',
        'HOME=/root',
        'PATH=/usr/local/bin:/usr/bin',
        '/usr/libexec/docker/cli-plugins/docker-rollcall',
        'rollcall',
        ...words,
      )
    const name = (await run('registry', 'members')).split('\n')[1]?.split(' ')[0]
    // The test machine starts with the files of this machine.
    const traces = () =>
      run(
        'sh',
        '-c',
        'systemctl list-units --plain --no-legend "docker-rollcall*"; mkdir -p /root/.docker; ls /root/.docker',
      )
    const before = await traces()
    assert.doesNotMatch(await plugin('connect', `${name}=unix:///run/engine.sock`), /rollcall serve/)
    const socket = '/root/.docker/rollcall/docker.sock'
    assert.equal((await run('stat', '--format=%a', socket)).trim(), '600')
    await assert.rejects(run('systemctl', 'is-active', 'docker-rollcall.service'))
    // Any HTTP client will do. The proxy responds that the path is not part of Docker's API.
    await assert.rejects(
      run('registry', 'members', `-http-addr=unix://${socket}`),
      /Unexpected response code: (404|501)/,
    )
    await plugin('disconnect')
    assert.equal(await traces(), before)
  })

  it('an upgrade keeps the data, and the server stays in its cluster', async () => {
    await run('dpkg', '--install', file(versions[1]))
    assert.equal((await run('registry', 'kv', 'get', 'color')).trim(), 'blue')
    assert.doesNotMatch(await run('journalctl', '--unit=rollcall'), /EventMemberLeave|Gracefully/)
  })

  it('a reload reads the configuration, and one with a mistake fails and changes nothing', async () => {
    const write = (text: string) => run('sh', '-c', `echo '${text}' >/etc/rollcall/site.hcl`)
    await write('service { name = "web" port = 80 }')
    await run('systemctl', 'reload', 'rollcall')
    await until('the service', async () => /^web$/m.test(await run('registry', 'catalog', 'services')))
    await write('service { nane = "web" }')
    await assert.rejects(run('systemctl', 'reload', 'rollcall'))
    assert.match(await run('journalctl', '--unit=rollcall'), /Config validation failed: .*nane/)
    assert.equal((await run('systemctl', 'is-active', 'rollcall')).trim(), 'active')
  })

  it('removal keeps data and configuration, purge takes them and the user', async () => {
    await run('dpkg', '--remove', 'rollcall')
    await run('ls', '/var/lib/rollcall/node.json', '/etc/rollcall/rollcall.hcl')
    await run('dpkg', '--purge', 'rollcall')
    const left = await (machine as DebianMachine).run(
      'sh',
      '-c',
      'ls -d /var/lib/rollcall /etc/rollcall; getent passwd rollcall',
    )
    assert.doesNotMatch(left.output, /^\/|^rollcall/m)
  })
})
