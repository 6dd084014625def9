/** scripts/join.sh on hosts with IPv6 addresses alone. */

import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { type HostName, Hosts, root, skipAfterFailure, until } from '../hosts.ts'

const hosts = new Hosts('ipv6')

describe('hosts with IPv6 alone', () => {
  skipAfterFailure()
  let folder = ''
  const joinScript = (host: HostName, words: string): string =>
    hosts.type(host, `${folder}/${host}/scripts/join.sh ${words}`)
  /** A program for Node that prints what Redis answers at that place. */
  const ping = (place: string, port: number) =>
    `require("net").connect(${port}, "${place}").on("data", (data) => process.exit(console.log(String(data)))).write("PING\\r\\n")`

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-ipv6-'))
    for (const host of ['host1', 'host2']) {
      for (const part of ['scripts', 'compose']) {
        const filter = (path: string) => !path.endsWith('/.env')
        cpSync(join(root, part), join(folder, host, part), { recursive: true, filter })
      }
    }
    hosts.up({ ROLLCALL_HOSTS_FAMILY: '6' })
    hosts.images()
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('are a cluster, and join.sh says how their containers get IPv6', async () => {
    const first = joinScript('host2', '--insecure --servers 1')
    assertMentions(first, 'PUBLIC_IP=[fd77::16]', 'scripts/join.sh fd77::16 ', '/etc/docker/daemon.json')
    const [remedy] = /\{.*"ipv6".*\}/.exec(first) ?? []
    assert.ok(remedy, first)
    hosts.type('host1', `echo '${remedy}' >/etc/docker/daemon.json`)
    hosts.hosts('restart', 'host1')
    const second = joinScript('host1', '[FD77::0:16]:8301')
    assert.ok(!second.includes(remedy), second)
    assertMentions(second, /host1 +\[fd77::22\]:8301 +alive/, /host2 +\[fd77::16\]:8301 +alive/)
    assert.deepEqual(hosts.dig('host1', '-x fd77::16', ''), ['host2.node.dc1.consul.'])
  })

  it('find each other and reach published ports: the hosts, and their containers', async () => {
    hosts.type('host2', 'docker run -d -p 10000:6379 --name redis.0 rollcall/redis')
    await until('Redis is found', () => hosts.dig('host1', 'redis.service.consul', 'AAAA').join() === 'fd77::16')
    assert.match(hosts.type('host1', `${process.execPath} -e '${ping('fd77::16', 10000)}'`), /PONG/)
    const program = ping('redis.service.consul', 10000)
    const run = `docker run --rm --dns 172.17.0.1 --entrypoint node rollcall/registry -e '${program}'`
    assert.match(hosts.type('host1', run), /PONG/)
  })
})
