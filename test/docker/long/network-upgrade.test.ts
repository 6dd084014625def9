/**
 * A secured cluster of the previous release, with the private network and a project that spans hosts, is upgraded and then disturbed.
 * Containers talk all the time, and no packet of theirs may reach the switch outside the tunnel. The tests depend on their order.
 */
import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import type { ProjectShape } from '../../../registry/src/api/project-shapes.ts'
import type { ClusterStatusShape } from '../../../registry/src/api/shapes.ts'
import { assertMentions } from '../../mentions.ts'
import { copyHostFiles, type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { LeakCapture } from '../leak-capture.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { startPublicResolver } from '../public-resolver.ts'
import { buildReleasedImages, copyReleasedComposeFiles } from '../released-images.ts'
import { type Path, Traffic } from '../traffic.ts'

const images = ['registry', 'registrator', 'network']
const network = new PrivateHosts('network-upgrade')
const { hosts } = network
const traffic = new Traffic(network)
const leaks = new LeakCapture(hosts)

const home = (host: HostName) => network.script(host, '..')
const join = (words = '') => network.script('host2', `join.sh ${words}`)
const changeSetting = (line: string) => `echo ${line} >>${home('host2')}/compose/.env && ${join()}`
const tagImages = (host: HostName, from: string, to: string) =>
  hosts.type(host, images.map((image) => `docker tag rollcall/${image}:${from} rollcall/${image}:${to}`).join(' && '))
const continuity = (paths: Path[]) =>
  paths.map(({ title, addresses, disconnects }) => ({ title, addresses, disconnects }))

/** A title, and the commands for host2. The containers send between the commands. */
type Disturbance = [title: string, ...commands: string[]]

/** Addresses and open connections survive these. */
const restarts: Disturbance[] = [
  ['a restart of the network container', 'docker restart rollcall-network-1'],
  ['a kill of the network container', 'docker kill rollcall-network-1', 'docker start rollcall-network-1'],
]
/** Open connections may break in these. */
const disruptions: Disturbance[] = [
  ["the loss of the tunnel's routes", 'ip route flush dev rollcall'],
  ['the loss of the unreachable routes, too', 'ip route flush type unreachable && ip route flush dev rollcall'],
  // iptables-restore flushes each chain that its input declares.
  ['a flush of our chains', `iptables-save | grep -E '^([*]|:ROLLCALL|COMMIT)' | iptables-restore --noflush`],
  ['the loss of the tunnel', 'ip link delete rollcall'],
  ['a change of NETWORK_MTU', changeSetting('NETWORK_MTU=1380')],
  ['a change of NETWORK_PORT', changeSetting('NETWORK_PORT=51900')],
  ['--projects "" and back', join('--projects ""'), join('--projects shop')],
  ['a restart of Docker', 'systemctl restart docker'],
]

async function disturb(commands: string[]): Promise<void> {
  for (const command of commands) {
    hosts.type('host2', command)
    await traffic.untilSent()
  }
}

/** Waits until host1 lists the project's containers, and asserts what-if for the database's host. */
async function untilProjectListed(): Promise<void> {
  const expected = ['shop-app-1 host2', 'shop-db-1 host3', 'shop-web-1 host1'].map(
    (each) => `${each} running node:26-bookworm-slim`,
  )
  await until('the containers are listed, and the only problem is the mix of versions', () => {
    const { Services }: ProjectShape = JSON.parse(network.registry('host1', 'projects -format=json shop').stdout)
    const listed = Services.flatMap(({ Containers }) => Containers)
    assert.deepEqual(
      listed.map(({ Name, Host, State, Image }) => `${Name} ${Host} ${State} ${Image}`),
      expected,
    )
    const { Problems }: ClusterStatusShape = JSON.parse(network.registry('host1', 'status -format=json').stdout)
    assert.deepEqual(
      Problems.filter(({ ID }) => ID !== 'builds'),
      [],
    )
    return true
  })
  const whatIf = network.registry('host1', 'what-if host3')
  assert.equal(whatIf.code, 2, whatIf.output)
  assertMentions(whatIf.output, 'shop-db')
}

describe('the private network of the previous release', () => {
  let resolver: ChildProcess | undefined
  let containers: string[]
  let paths: Path[]

  async function assertUndisturbed(): Promise<void> {
    assert.deepEqual(continuity(await traffic.untilAnswered()), continuity(paths))
    assert.deepEqual(await traffic.containers(), containers)
  }

  before(async () => {
    network.up()
    resolver = await startPublicResolver(hosts.set)
    await leaks.start()
    buildReleasedImages(hosts, images)
    for (const host of names) {
      tagImages(host, 'latest', 'built')
      tagImages(host, 'released', 'latest')
      copyReleasedComposeFiles(hosts, home(host))
    }
    await network.join('--projects shop')
    await traffic.start()
    paths = await traffic.untilAnswered()
    containers = await traffic.containers()
    leaks.endStep('the setup')
  })
  after(() => {
    resolver?.kill()
    leaks.stop()
    network.down()
  })

  describe('carries the traffic of containers', () => {
    skipAfterFailure()
    afterEach(function () {
      leaks.endStep(this.currentTest?.title ?? '')
    })

    for (const host of names) {
      it(`with the same addresses and connections after the upgrade of ${host}`, async () => {
        copyHostFiles(home(host))
        tagImages(host, 'built', 'latest')
        hosts.type(host, network.script(host, 'join.sh'))
        assert.equal(
          hosts.type(host, "docker inspect --format '{{.Image}}' rollcall-network-1"),
          hosts.type(host, "docker image inspect --format '{{.Id}}' rollcall/network:built"),
        )
        await assertUndisturbed()
      })

      it(`and lists the project's containers after the upgrade of ${host}`, untilProjectListed)
    }

    for (const [title, ...commands] of restarts) {
      it(`with the same addresses and connections after ${title}`, async () => {
        await disturb(commands)
        await assertUndisturbed()
      })
    }

    for (const [title, ...commands] of disruptions) {
      it(`after ${title}`, async () => {
        await disturb(commands)
        await traffic.untilAnswered(/: open$/)
      })
    }

    it('between the other hosts after host3 has left with running containers', async () => {
      hosts.untilVotingAndSaved()
      // With the default bridge, the container still has a route to the addresses that it remembers.
      hosts.type('host3', 'docker network disconnect rollcall peer-host3 && docker network connect bridge peer-host3')
      hosts.type('host3', network.script('host3', 'leave.sh'))
      await traffic.untilSent()
      await traffic.untilAnswered(/host3|db|: open$/)
    })
  })

  describe('the switch', () => {
    it('has seen no packet of the private address ranges', async () => assert.deepEqual(await leaks.found(), []))
  })
})
