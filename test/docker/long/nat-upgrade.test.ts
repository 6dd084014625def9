/**
 * Three voters of the previous release are upgraded, move into the tunnel, and are upgraded there. The other hosts write
 * meanwhile. The tests depend on their order.
 */
import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import { addresses, copyHostFiles, type HostName, names, skipAfterFailure } from '../hosts.ts'
import { changeImages, runningImages, wantedImages } from '../nat/new-images.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { buildReleasedImages, copyReleasedComposeFiles } from '../released-images.ts'

const images = ['registry', 'registrator', 'network']
const network = new PrivateHosts('nat-upgrade')
const { hosts } = network

const home = (host: HostName) => network.script(host, '..')
const tagImages = (host: HostName, from: string, to: string) =>
  hosts.type(host, images.map((image) => `docker tag rollcall/${image}:${from} rollcall/${image}:${to}`).join(' && '))
const curl = () => `curl -sS --noproxy '*' --max-time 30 -H 'X-Consul-Token: ${network.managementToken}'`
const get = <T>(host: HostName, path: string): T =>
  JSON.parse(hosts.type(host, `${curl()} http://127.0.0.1:8400/v1/${path}`))

function servers(): string[] {
  type Configuration = { Servers: { Node: string; Address: string; Voter: boolean }[] }
  const { Servers } = get<Configuration>('host1', 'operator/raft/configuration')
  return Servers.map(({ Node, Address, Voter }) => `${Node} ${Address} ${Voter}`).sort()
}

/** Runs a script on a host, and asserts that each write of the other hosts succeeds meanwhile. @returns the script's output */
async function withoutFailedWrite(host: HostName, words: string): Promise<string> {
  const stop = `${home(host)}/stop-writes`
  rmSync(stop, { force: true })
  const write = `${curl()} -X PUT -d x http://127.0.0.1:8400/v1/kv/written 2>&1; echo`
  const loop = `until [ -e ${stop} ]; do ${write}; sleep 0.3; done`
  const writes = names.filter((each) => each !== host).map((each) => network.type(each, loop))
  const output = await network.type(host, network.script(host, words)).finally(() => writeFileSync(stop, ''))
  for (const answers of await Promise.all(writes))
    assert.deepEqual(new Set(answers.split(/\n+/)), new Set(['true']), `${host}$ ${words}\n${output}\n${answers}`)
  return output
}

describe('a cluster of the previous release and the tunnel', () => {
  skipAfterFailure()
  before(async () => {
    network.up()
    buildReleasedImages(hosts, images)
    for (const host of names) {
      tagImages(host, 'latest', 'built')
      tagImages(host, 'released', 'latest')
      copyReleasedComposeFiles(hosts, home(host))
    }
    await network.join()
  })
  after(() => network.down())

  it('keeps its addresses in an upgrade', async () => {
    for (const host of names) {
      copyHostFiles(home(host))
      tagImages(host, 'built', 'latest')
      await withoutFailedWrite(host, 'join.sh')
    }
    assert.deepEqual(
      servers(),
      names.map((host) => `${host} ${addresses[host]}:8300 true`),
    )
  })

  it('moves host by host without a failed write, and keeps the subnets, the votes and the MTU', async () => {
    const bridge = (host: HostName) => /inet ([\d.]+)/.exec(hosts.type(host, 'ip -4 address show dev rollcall0'))?.[1]
    const expected = names.map((host) => `${host} ${bridge(host)}:8300 true`)
    for (const host of ['host2', 'host1', 'host3'] as const) {
      assertMentions(await withoutFailedWrite(host, 'join.sh --tunnel'), 'clients outside', addresses[host])
      assert.match(hosts.type(host, 'ip link show rollcall'), / mtu 1420 /)
    }
    assert.deepEqual(servers(), expected)
  })

  for (const changed of [['network'], ['registry', 'network']]) {
    it(`upgrades ${changed.join(' and ')} on each voter without a failed write`, async () => {
      for (const host of names) {
        hosts.type(host, changeImages(...changed))
        await withoutFailedWrite(host, 'upgrade.sh --no-build')
        assert.equal(hosts.type(host, runningImages), hosts.type(host, wantedImages))
      }
    })
  }
})
