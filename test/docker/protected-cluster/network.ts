/** Containers reach each other at their names and own ports, and nobody else reads or reaches them. Leaves redis.0 and open on host3. */
import assert from 'node:assert/strict'
import { byEffort } from '../../effort.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import { captures, hosts, lookUp, networkStatus, networkTraces, redis, resolvers, startResolver } from './cluster.ts'

const addressOf = (container: string) =>
  hosts.type('host3', `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' ${container}`)
const rangeOf = (host: HostName) =>
  hosts.type(host, "docker network inspect --format '{{(index .IPAM.Config 0).Subnet}}' rollcall")

export function networkTests(): void {
  it('containers find each other by name, and see their own addresses', async () => {
    hosts.type('host3', 'docker run -d --no-healthcheck --network rollcall --name redis.0 rollcall/redis')
    for (const host of names) {
      await until(`redis is found on ${host}`, () => redis(host, '-h redis.service.consul ping') === 'PONG')
      assert.equal(redis(host, '-h redis ping'), 'PONG')
    }
    assert.match(redis('host2', '-h redis client info'), / addr=10\.210\.\d+\.[2-9]:/)
  })

  it('is not removed by a prune while its containers are stopped', () => {
    hosts.type('host1', 'docker kill plain && docker network prune -f && docker start plain')
  })

  it('from outside, containers are reached where they are published', async () => {
    const outside = '--network bridge'
    for (const host of ['host1', 'host3'] as const)
      assert.throws(() => redis(host, `-h ${addressOf('redis.0')} ping`, outside), /exit 124/)
    hosts.type(
      'host3',
      'docker run -d --no-healthcheck --network rollcall -p 7001:6379 -e SERVICE_NAME=open --name open rollcall/redis',
    )
    await until('its published port is in DNS', () => hosts.dig('host1', 'open.service.consul', 'SRV').length === 1)
    assert.match(hosts.dig('host1', 'open.service.consul', 'SRV')[0] ?? '', / 7001 /)
    assert.equal(redis('host1', `-h ${addresses.host3} -p 7001 set key public-value`, outside), 'OK')
    assert.equal(redis('host2', '-h open get key'), 'public-value')
  })

  it('between the hosts nothing can be read of it', async () => {
    assert.equal(redis('host1', '-h redis set key private-value'), 'OK')
    assert.equal(redis('host2', '-h redis get key'), 'private-value')
    const text = () => captures.get('containers')?.text() ?? ''
    await until('the capture sees what is published', () => text().includes('public-value'))
    assert.ok(!text().includes('private-value'))
  })

  it('killed, it comes back to the same state', async () => {
    const container = '$(docker ps -q --filter label=com.docker.compose.service=network)'
    const before = networkTraces('host3')
    const pid = () => hosts.type('host3', `docker inspect --format '{{.State.Pid}}' ${container}`)
    const killed = pid()
    hosts.type('host3', `kill -9 ${killed}`)
    await until('another process', () => !['0', killed].includes(pid()))
    await until('the same state', () => networkTraces('host3') === before)
    await until('redis is reached', () => redis('host1', '-h redis get key') === 'private-value')
  })

  if (byEffort(false, true)) slowTests()
}

function slowTests(): void {
  it('says why another host is not reached, and what helps', async () => {
    const cable = (size: number) => ['ip', '-n', `${hosts.set}-switch`, 'link', 'set', 'host2', 'mtu', `${size}`]
    const troubles = [
      {
        // A path with a smaller MTU, of which nobody tells the sender.
        begin: () => hosts.must(cable(1300)),
        end: () => hosts.must(cable(1500)),
        facts: ['NETWORK_MTU=1200'],
      },
      {
        begin: () => hosts.type('host2', 'iptables -I INPUT -p udp --dport 51820 -j DROP'),
        end: () => hosts.type('host2', 'iptables -D INPUT -p udp --dport 51820 -j DROP'),
        facts: ['UDP', 51820, addresses.host2],
      },
      {
        begin: () => hosts.type('host3', `ip route replace ${rangeOf('host2')} dev ens160`),
        end: () => hosts.type('host3', `ip route delete ${rangeOf('host2')} dev ens160`),
        facts: [`ip route delete ${rangeOf('host2')} dev ens160`],
      },
    ]
    for (const { begin, end, facts } of troubles) {
      begin()
      await until(`host3 reports ${facts}`, () => {
        const { code, output } = networkStatus('host3')
        return code === 2 && linesMentioning(output, 'host2', ...facts).length > 0
      })
      end()
      await until('all is well again', () => networkStatus('host3').code === 0)
    }
  })

  it('asks the name servers of the host in their order, and follows the host into another network', async () => {
    hosts.type(
      'host2',
      'docker run -d --name moving --no-healthcheck -e SERVICE_IGNORE=1 --network rollcall rollcall/redis',
    )
    const outside = () => lookUp('host2', 'moving', 'server.example').join()
    assert.equal(outside(), '10.0.77.1')
    resolvers.get('10.0.77.1')?.kill()
    await until('the second server', () => outside() === '10.0.77.2')

    await startResolver('192.168.50.1')
    const move = (address: string, gateway: string) =>
      hosts.type(
        'host2',
        `ip address flush dev ens160; ip address add ${address}/24 dev ens160; ip route replace default via ${gateway}
         echo nameserver ${gateway} >/etc/resolv.conf`,
      )
    move('192.168.50.16', '192.168.50.1')
    await until('the server of the new network', () => outside() === '192.168.50.1')
    assert.deepEqual(lookUp('host2', 'moving', 'redis.service.consul'), [addressOf('redis.0')])
    move(addresses.host2, '10.0.77.2')
    await until('the server of the former one', () => outside() === '10.0.77.2')
    await until('redis is reached', () => redis('host2', '-h redis get key') === 'private-value')
    hosts.type('host2', 'docker rm -f moving')
    await startResolver('10.0.77.1')
    hosts.untilVotingAndSaved()
  })
}
