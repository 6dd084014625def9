/**
 * scripts/join.sh --network on three engines: containers reach each other at their names and own ports, and nobody else reads or reaches them.
 * host1 has systemd-resolved, host2 two name servers, host3 userns-remap.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { addresses, type HostName, names, root, skipAfterFailure, until } from './hosts.ts'
import { PrivateHosts } from './private-hosts.ts'
import { startPublicResolver } from './public-resolver.ts'

const network = new PrivateHosts('network')
const { hosts } = network

describe('join.sh --network', () => {
  skipAfterFailure()
  const captured: Buffer[] = []
  let capture: ChildProcess | undefined
  const resolvers: ChildProcess[] = []
  const said = (host: HostName) => {
    const container = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
    return hosts.try(host, `docker exec ${container} registry network -token-file=/data/security/tokens/agent`)
  }
  /** The address that a container which runs gets for this name. */
  const found = (host: HostName, container: string, name: string) =>
    hosts.try(host, `docker exec ${container} getent ahostsv4 ${name}`).stdout.split(' ')[0]
  /** In a container that is no service itself. */
  const redis = (host: HostName, words: string, options = '--network rollcall') =>
    hosts.type(host, `docker run --rm ${options} -e SERVICE_IGNORE=1 rollcall/redis timeout 3 redis-cli ${words}`)
  const addressOf = (container: string) =>
    hosts.type('host3', `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' ${container}`)
  const rangeOf = (host: HostName) =>
    hosts.type(host, "docker network inspect --format '{{(index .IPAM.Config 0).Subnet}}' rollcall")
  /** All that the network has made on a host. */
  const traces = (host: HostName) =>
    hosts.type(
      host,
      `ip -4 -brief address | grep -w ^rollcall; ip -4 route | grep -w 'dev rollcall'; iptables-save | grep ROLLCALL | sed 's/ \\[.*//'
       docker network ls --no-trunc | grep -w rollcall; true`,
    )

  before(async () => {
    network.up({ host1: { dns: undefined, 'log-level': 'warn' }, host3: { 'userns-remap': 'daemon' } })
    for (const address of ['10.0.77.1', '10.0.77.2']) resolvers.push(await startPublicResolver(hosts.set, address))
    hosts.must(['test/docker/resolved.sh', 'fetch'])
    hosts.type('host1', `${root}/test/docker/resolved.sh start 10.0.77.2`)
    hosts.type('host2', "printf 'nameserver 10.0.77.1\\nnameserver 10.0.77.2\\n' >/etc/resolv.conf")
    const words = ['netns', 'exec', `${hosts.set}-switch`, 'python3', join(root, 'test/docker/frame-capture.py')]
    capture = spawn('ip', [...words, 'host3', '51820', '6379', '7001'], { stdio: ['ignore', 'pipe', 'pipe'] })
    capture.stdout?.on('data', (chunk: Buffer) => captured.push(chunk))
    await once(capture.stderr as NodeJS.ReadableStream, 'data')
  })
  after(() => {
    for (const each of [capture, ...resolvers]) each?.kill()
    network.down()
  })

  it('refuses an open cluster, and says why', () => {
    const { code, output } = hosts.try('host1', network.script('host1', 'join.sh --network'))
    assert.match(output, /--network: this cluster is open, so that every host can join it/)
    assert.equal(code, 1)
    assert.equal(hosts.type('host1', 'docker ps -aq'), '')
  })

  it('connects three hosts with the line that the first one prints', async () => {
    // A route of a company's VPN: broader than all addresses of the network.
    hosts.type('host2', 'ip route add 10.0.0.0/8 via 10.0.77.1')
    const output = await network.join()
    assert.match(
      output,
      /containers of the private network find no names yet.*"scripts\/join\.sh --docker-dns", as root/s,
    )
    assert.equal(hosts.type('host1', 'cat /etc/docker/daemon.json'), '{"log-level":"warn"}', 'nothing is done unasked')
    await until('host1 tells of it', () => /find no names in the network.*--docker-dns/.test(said('host2').output))
  })

  it('--docker-dns has the engine ask the registry, and starts again what ran', async () => {
    hosts.type(
      'host1',
      'docker run -d --name plain --no-healthcheck -e SERVICE_IGNORE=1 --network rollcall rollcall/redis',
    )
    assert.match(
      hosts.type('host1', network.script('host1', 'join.sh --docker-dns')),
      /Restarting Docker.*host1 is a member/s,
    )
    assert.deepEqual(JSON.parse(hosts.type('host1', 'cat /etc/docker/daemon.json')), {
      'log-level': 'warn',
      dns: ['172.17.0.1', '10.0.77.2'],
    })
    // systemd-resolved, on loopback of the host, asks that one.
    await until('names outside', () => hosts.dig('host1', 'server.example').join() === '10.0.77.2')
    assert.equal(found('host1', 'plain', 'server.example'), '10.0.77.2')
    assert.doesNotMatch(hosts.type('host1', network.script('host1', 'join.sh --docker-dns')), /Restarting/)
  })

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
    const text = () => Buffer.concat(captured).toString('latin1')
    await until('the capture sees what is published', () => text().includes('public-value'))
    assert.ok(!text().includes('private-value'))
  })

  it('says why another host is not reached, and what helps', async () => {
    const cable = (size: number) => ['ip', '-n', `${hosts.set}-switch`, 'link', 'set', 'host2', 'mtu', `${size}`]
    const troubles = [
      {
        // A path with a smaller MTU, of which nobody tells the sender.
        begin: () => hosts.must(cable(1300)),
        end: () => hosts.must(cable(1500)),
        message: /host2 .* gets no large packets: .* NETWORK_MTU=1200 /,
      },
      {
        begin: () => hosts.type('host2', 'iptables -I INPUT -p udp --dport 51820 -j DROP'),
        end: () => hosts.type('host2', 'iptables -D INPUT -p udp --dport 51820 -j DROP'),
        message: /host2 .* is silent, though its registry answers\. .* UDP 51820 .* 10\.0\.77\.16/,
      },
      {
        begin: () => hosts.type('host3', `ip route replace ${rangeOf('host2')} dev ens160`),
        end: () => hosts.type('host3', `ip route delete ${rangeOf('host2')} dev ens160`),
        message: /host2 .* is not reached: this host routes 10\.21\d\.\d+\.0\/24 to ens160\. Remove that route/,
      },
    ]
    for (const { begin, end, message } of troubles) {
      begin()
      await until(`host3 says ${message}`, () => message.test(said('host3').output))
      end()
      await until('all is well again', () => said('host3').code === 0)
    }
  })

  it('killed, it comes back to the same state', async () => {
    const container = '$(docker ps -q --filter label=com.docker.compose.service=network)'
    const before = traces('host3')
    const pid = () => hosts.type('host3', `docker inspect --format '{{.State.Pid}}' ${container}`)
    const killed = pid()
    hosts.type('host3', `kill -9 ${killed}`)
    await until('another process', () => !['0', killed].includes(pid()))
    await until('the same state', () => traces('host3') === before)
    await until('redis is reached', () => redis('host1', '-h redis get key') === 'private-value')
  })

  it('asks the name servers of the host in their order, and follows the host into another network', async () => {
    hosts.type(
      'host2',
      'docker run -d --name moving --no-healthcheck -e SERVICE_IGNORE=1 --network rollcall rollcall/redis',
    )
    const outside = () => found('host2', 'moving', 'server.example')
    assert.equal(outside(), '10.0.77.1')
    resolvers[0]?.kill()
    await until('the second server', () => outside() === '10.0.77.2')

    resolvers.push(await startPublicResolver(hosts.set, '192.168.50.1'))
    const move = (address: string, gateway: string) =>
      hosts.type(
        'host2',
        `ip address flush dev ens160; ip address add ${address}/24 dev ens160; ip route replace default via ${gateway}
         echo nameserver ${gateway} >/etc/resolv.conf`,
      )
    move('192.168.50.16', '192.168.50.1')
    await until('the server of the new network', () => outside() === '192.168.50.1')
    assert.equal(found('host2', 'moving', 'redis.service.consul'), addressOf('redis.0'))
    move(addresses.host2, '10.0.77.2')
    await until('the server of the former one', () => outside() === '10.0.77.2')
    await until('redis is reached', () => redis('host2', '-h redis get key') === 'private-value')
    hosts.type('host2', 'docker rm -f moving')
  })

  it('--no-network takes all of it away, and touches no container of others', async () => {
    const state = "docker inspect --format '{{.Id}} {{.State.StartedAt}}' "
    hosts.type('host2', 'docker run -d --name mine -e SERVICE_IGNORE=1 rollcall/redis')
    const mine = hosts.type('host2', `${state} mine`)
    assert.notEqual(traces('host2'), '')
    const refused = hosts.try('host3', network.script('host3', 'join.sh --no-network'))
    assert.match(refused.output, /the private network of this host stays: .*stop (redis\.0, open|open, redis\.0)/)
    hosts.type('host2', network.script('host2', 'join.sh --no-network'))
    assert.equal(traces('host2'), '')
    assert.equal(hosts.type('host2', 'docker ps -aq --filter ancestor=rollcall/network'), '')
    assert.equal(hosts.type('host2', `${state} mine`), mine)
    assert.equal(redis('host1', '-h redis get key'), 'private-value')
  })
})
