/** Faults of a cluster of `vps`, `nas`, `mini` and `pi`, whose hosts run a peer container. scripts/soak.sh measures how long they last. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { assertMentions } from '../../mentions.ts'
import { until } from '../hosts.ts'
import type { TunnelCluster } from './cluster.ts'
import { type DockerMachine, lanAddresses, publicAddresses } from './internet.ts'

const agentContainer = 'rollcall-registry-1'

export function pathFaultTests(cluster: TunnelCluster): void {
  it('follows a new public address of a home', async () => {
    await cluster.renumber('home-a', '203.0.113.77')
    await cluster.untilConnected()
    await until('vps knows the new address', async () => {
      const path = await cluster.path('vps', 'nas')
      return path?.kind === 'direct' && path.address === '203.0.113.77'
    })
    await cluster.renumber('home-a', publicAddresses['home-a'])
    await cluster.untilConnected()
    assert.equal(await cluster.write('nas'), true)
  })

  it('uses the relay while the LAN is blocked, and returns to the LAN under traffic', async () => {
    await cluster.untilPath('nas', 'mini', 'lan')
    const ping = (to: DockerMachine) => cluster.tunnelAddress(to).then((address) => `exec ping -q -i 0.05 ${address}`)
    const pings = [cluster.spawn('nas', await ping('mini')), cluster.spawn('mini', await ping('nas'))]
    try {
      const unblock = await cluster.drop('mini', 'prerouting', `ip saddr ${lanAddresses.nas}`)
      await cluster.untilPath('nas', 'mini', 'relay')
      await cluster.untilPath('mini', 'nas', 'relay')
      await until('nas reaches mini', () => cluster.reaches('nas', 'mini'))
      await unblock()
      await cluster.untilPath('nas', 'mini', 'lan')
      await cluster.untilPath('mini', 'nas', 'lan')
    } finally {
      for (const each of pings) each.kill()
    }
  })

  it('keeps writing on the VPS, and resolving names at home, while the home is offline', async () => {
    const name = 'peer-mini.service.consul'
    const [address] = (await until('nas resolves the name', async () => {
      const found = await cluster.resolve('nas', name)
      return found.length > 0 && found
    })) as string[]
    const reconnect = await cluster.disconnect('home-a')
    await until('the VPS stops returning the service', async () => (await cluster.resolve('vps', name)).length === 0)
    assert.equal(await cluster.write('vps'), true)
    assert.equal(await cluster.write('pi'), true)
    await until('the VPS names the home', async () =>
      (await cluster.tryRegistry('vps', 'status')).output.includes(publicAddresses['home-a']),
    )
    await cluster.type('nas', `docker restart -t 0 ${agentContainer}`)
    await until(
      'nas resolves the name after a restart',
      async () => (await cluster.resolve('nas', name))[0] === address,
    )
    assert.equal((await cluster.fromContainer('nas', 'peer-nas', `get http://${name}:8000/ab/5`)).output, '10')
    await until('nas names the port of the VPS', async () =>
      (await cluster.tryRegistry('nas', 'status')).output.includes('51820'),
    )
    await reconnect()
    for (const machine of cluster.members) await until(`${machine} writes`, () => cluster.write(machine))
    await until('the VPS returns the service', async () => (await cluster.resolve('vps', name))[0] === address)
  })
}

export function powerTests(cluster: TunnelCluster): void {
  for (const position of ['first', 'last'] as const)
    it(`recovers from a power failure of all hosts, if the VPS starts ${position}`, async () => {
      const homes = cluster.members.filter((machine) => machine !== 'vps')
      for (const machine of cluster.members) cluster.power(machine, 'kill')
      if (position === 'first') {
        cluster.power('vps', 'start')
        await until('vps writes alone', () => cluster.write('vps'))
      }
      for (const machine of homes) cluster.power(machine, 'start')
      if (position === 'last') {
        await until('the home is connected without the VPS', () => cluster.reaches('nas', 'mini'))
        cluster.power('vps', 'start')
      }
      for (const machine of cluster.members) await until(`${machine} writes`, () => cluster.write(machine))
      await until('a relayed container is reached by name', async () => {
        const { output } = await cluster.fromContainer(
          'nas',
          'peer-nas',
          'get http://peer-pi.service.consul:8000/ab/5 5',
        )
        return output === '10'
      })
    })
}

const nodes = async (cluster: TunnelCluster) =>
  (await cluster.request<{ Node: string }[]>('vps', 'catalog/nodes')).map(({ Node }) => Node)

export function absenceTests(cluster: TunnelCluster): void {
  it('takes back a host that the catalog has forgotten', async () => {
    const compose = `${cluster.folder}/vps/compose`
    writeFileSync(`${compose}/forget.json`, JSON.stringify({ reconnect_timeout: '5s' }))
    const volumes = ['./forget.json:/etc/rollcall/forget.json:ro']
    writeFileSync(`${compose}/forget.yml`, JSON.stringify({ services: { registry: { volumes } } }))
    await cluster.type('vps', `cd ${compose} && sed -i '/^COMPOSE_FILE=/s/$/:forget.yml/' .env && docker compose up -d`)
    await until('pi writes', () => cluster.write('pi'))
    const reconnect = await cluster.disconnect('home-b')
    await until('the catalog forgets pi', async () => !(await nodes(cluster)).includes('pi'))
    await reconnect()
    await until('pi is back', async () => (await cluster.resolve('nas', 'peer-pi.service.consul')).length > 0)
    await until('pi writes', () => cluster.write('pi'))
    await cluster.untilConnected()
  })
}

export function removalTests(cluster: TunnelCluster): void {
  it('refuses the handshake of a host after force-leave -prune', async () => {
    const wg = (machine: DockerMachine, words: string) =>
      cluster.type(machine, `docker exec rollcall-network-1 wg show rollcall ${words}`)
    const key = await wg('pi', 'public-key')
    assertMentions(await wg('vps', 'peers'), key)
    const reconnect = await cluster.disconnect('home-b')
    await until('pi has failed', async () => !/^pi .* alive /m.test(await cluster.registry('vps', 'members')))
    await cluster.registry('vps', 'force-leave -prune pi')
    for (const machine of ['vps', 'nas', 'mini'] as const)
      await until(`${machine} drops the key`, async () => !(await wg(machine, 'peers')).includes(key))
    cluster.members.splice(cluster.members.indexOf('pi'), 1)
    const packets = await cluster.capture(
      'vps',
      'ens160',
      `udp and host ${publicAddresses['home-b']}`,
      async (text) => {
        await reconnect()
        // WireGuard's first handshake message has 148 bytes.
        await until('pi tries twice', () => (text().match(/length 148/g) ?? []).length >= 2)
      },
    )
    assert.ok(!packets.includes(`${publicAddresses.vps}.51820 >`), packets)
    assert.ok(!(await nodes(cluster)).includes('pi'))
  })
}

/** `cloud` must be running, and must not be a member yet. */
export function secondRelayTests(cluster: TunnelCluster): void {
  it('admits a host behind 1:1 NAT, which relays when the VPS is down', async () => {
    // A power failure has ended the first hand-out.
    const access = `JOIN_FILES_PORT=8510 CONSUL_HTTP_TOKEN=${cluster.managementToken}`
    await cluster.type('vps', `${access} ${cluster.script('vps', 'join.sh --hand-out')}`)
    await cluster.join('cloud')
    await cluster.untilConnected()
    await cluster.untilPath('pi', 'cloud', 'direct')
    assert.deepEqual(await cluster.path('vps', 'cloud'), { kind: 'direct', address: publicAddresses.cloud })
    cluster.power('vps', 'kill')
    await until('cloud relays', async () => {
      const path = await cluster.path('nas', 'pi')
      return path?.kind === 'relay' && path.relay === 'cloud' && (await cluster.reaches('nas', 'pi'))
    })
    cluster.power('vps', 'start')
    for (const machine of cluster.members) await until(`${machine} writes`, () => cluster.write(machine))
  })
}
