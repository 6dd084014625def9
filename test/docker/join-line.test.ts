/**
 * The line that scripts/join.sh prints, given on hosts that have Docker and neither npm, Node, git nor this repository: they become
 * members, and with newer images they are upgraded.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertReport, copyHostFiles, type HostName, Hosts, skipAfterFailure, until } from './hosts.ts'

const hosts = new Hosts('line', 'newest')

describe('the line that join.sh prints', () => {
  skipAfterFailure()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-line-'))
  let line = ''
  const onFirst = (words: string) => {
    const { code, output } = hosts.try('host1', `JOIN_FILES_PORT= ${folder}/scripts/join.sh ${words}`)
    assert.equal(code, 0, output)
    line = /^ {2}(sh -c '.* http.*)$/m.exec(output)?.[1] ?? assert.fail(output)
  }
  /** host2 has curl and no wget, host3 the reverse. */
  const paste = (host: HostName, pasted: string) => hosts.try(host, `PATH=${folder}/bin-${host}; ${pasted}`)
  const joins = (host: HostName, words = '') => {
    const { code, output } = paste(host, `${line} ${words}`)
    assert.equal(code, 0, output)
    return output
  }
  const container = (host: HostName, service: string) =>
    hosts.type(host, `docker ps -q --no-trunc --filter label=com.docker.compose.service=${service}`)
  const removeFolders = () => {
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'rm -rf /opt/rollcall')
  }

  before(() => {
    // The same image has another id there.
    hosts.configure('host2', { features: { 'containerd-snapshotter': true } })
    hosts.up()
    hosts.images(['host1'])
    copyHostFiles(folder)
    for (const [host, absent] of [
      ['host2', 'wget'],
      ['host3', 'curl'],
    ] as const) {
      const bin = `${folder}/bin-${host}`
      hosts.type(
        host,
        `mkdir ${bin}; ln -sf /usr/sbin/* /usr/bin/* ${bin}; ln -sf $(command -v docker) ${bin}; rm -f ${bin}/{node,npm,npx,git,${absent}}`,
      )
      // The hosts share this machine's files.
      hosts.type(host, 'mount -t tmpfs none /opt')
    }
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('starts nothing when the hash is another one, or a file', () => {
    onFirst('--with app')
    const nothing = () => assert.equal(hosts.type('host2', 'docker ps -aq; docker images -q; find /opt -type f'), '')
    const other = line.replace(/([0-9a-f])$/, (digit) => (digit === '0' ? '1' : '0'))
    const refused = paste('host2', other)
    assert.equal(refused.code, 1)
    assert.match(refused.output, /^Got no such file\. Is port 8510 of 10\.0\.77\.22 open/)
    nothing()

    const inFiles = (words: string) =>
      hosts.type(
        'host1',
        `docker run --rm -u 0 --volumes-from rollcall-join-files --entrypoint sh rollcall/registry -c '${words}'`,
      )
    inFiles('echo >>/files/images.tar.gz')
    const changed = paste('host2', line)
    assert.equal(changed.code, 1)
    assert.match(changed.output, /images\.tar\.gz is not what 10\.0\.77\.22 has listed.*Nothing was started/)
    nothing()
    inFiles('truncate -s -1 /files/images.tar.gz')
  })

  it('makes members of hosts with Docker alone, and the demo runs', async () => {
    joins('host2', '--with app')
    const output = joins('host3', '--with client')
    assert.match(output, /host3 is a member/)
    await until('the report of four instances', () => {
      assertReport(hosts.type('host3', `docker logs --tail 40 ${container('host3', 'distributed_client')}`))
      return true
    })
  })

  it('given again it changes nothing, and with newer images it upgrades the host', () => {
    const state = () => hosts.type('host2', 'docker ps -aq --no-trunc; find /opt -type f -exec sha256sum {} +')
    const before = state()
    assert.doesNotMatch(joins('host2'), /getting|loading/)
    assert.equal(state(), before)

    hosts.type('host2', 'echo "# mine" >>/opt/rollcall/compose/.env; touch /opt/rollcall/compose/mine.yml')
    hosts.type(
      'host1',
      `printf 'FROM rollcall/registry\\nLABEL release=next\\n' | docker build -q -t rollcall/registry -`,
    )
    onFirst('--hand-out')
    assert.match(joins('host2'), /this host's registry runs build .* and gets .*host2 is a member/s)
    const label = `docker inspect --format '{{.Config.Labels.release}}' ${container('host2', 'registry')}`
    assert.equal(hosts.type('host2', label), 'next')
    assert.match(hosts.type('host2', 'cat /opt/rollcall/compose/{.env,mine.yml}'), /# mine$/)
  })

  it('carries the join token of a protected cluster', () => {
    hosts.removeContainers()
    removeFolders()
    rmSync(`${folder}/compose/.env`)
    onFirst('--secure --servers 2')
    assert.match(line, / --secure \S+$/)
    assert.match(joins('host2'), /host2 is a member/)
  })
})
