/**
 * Hosts that run already come into the private network, are upgraded in it, and leave it. Containers of others go on, and so do their names and
 * connections.
 */

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { assertMentions } from '../../mentions.ts'
import { watchDnsStandby } from '../dns-standby.ts'
import { addresses, type HostName, names, skipAfterFailure, until } from '../hosts.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { startPublicResolver } from '../public-resolver.ts'

const network = new PrivateHosts('life')
const { hosts } = network

/** Asks once for each name, every second, and prints each answer that differs from the one before. */
const resolving = `
  const { Resolver } = require("dns").promises
  for (const name of process.argv.slice(1)) {
    let last, count = 0
    const ask = async () => {
      const answer = await new Resolver({ timeout: 20000, tries: 1 }).resolve4(name).then(String, (error) => error.code)
      if (answer !== last) console.log(name, answer)
      last = answer
      if (++count % 10 === 0) console.log(name, "asked", count)
      setTimeout(ask, 1000)
    }
    ask()
  }`

/** Talks to Redis over one connection, and prints each pause that is longer than those before. */
const talking = `
  const socket = require("net").connect(6379, "redis").setNoDelay()
  let heard = performance.now(), longest = 0
  const say = () => socket.write("PING\\r\\n")
  socket.on("connect", say).on("data", () => {
    const pause = Math.round(performance.now() - heard)
    if (pause > longest) console.log("pause", longest = pause)
    heard = performance.now()
    setTimeout(say, 50)
  }).on("error", console.log).on("close", () => console.log("closed"))`

describe('the private network of hosts that run already', () => {
  skipAfterFailure()
  let resolver: ChildProcess | undefined
  const join = (host: HostName, words = '') => hosts.try(host, network.script(host, `join.sh ${words}`))
  const mustJoin = (host: HostName, words = ''): string => {
    const { code, output } = join(host, words)
    assert.equal(code, 0, output)
    return output
  }
  /** Containers that are not ours. */
  const others = (host: HostName) => {
    const list = `docker ps -aq --no-trunc --filter label=owner=somebody`
    return hosts.type(host, `docker inspect --format '{{.Id}} {{.State.StartedAt}} {{.RestartCount}}' $(${list})`)
  }
  const run = (host: HostName, words: string) =>
    hosts.type(host, `docker run -d --no-healthcheck --label owner=somebody ${words}`)
  let untouched = ''

  before(async () => {
    network.up()
    resolver = await startPublicResolver(hosts.set)
    hosts.type('host2', 'docker network create theirs')
    run('host2', '--network theirs --name unpublished rollcall/redis')
    run('host2', '-p 7001:6379 -e SERVICE_NAME=cache --name cache rollcall/redis')
    untouched = others('host2')
    mustJoin('host1', '--network --insecure')
    const words = { host2: '', host3: ' --network --insecure' }
    await Promise.all(
      (['host2', 'host3'] as const).map((host) =>
        network.type(host, network.script(host, `join.sh ${addresses.host1}${words[host]}`)),
      ),
    )
    hosts.untilVotingAndSaved()
  })
  after(() => {
    resolver?.kill()
    network.down()
  })

  it('names a program that has one of its ports, and the setting for another one, before it changes anything', async () => {
    const listen = (program: string, port: number) => {
      hosts.type('host2', `docker run -d --network host --name taken rollcall/redis node -e '${program}'`)
      return until(`port ${port} is taken`, () => hosts.type('host2', `ss -Hlntu "sport = :${port}"`) !== '')
    }
    /** The ID of the listening process. */
    const holder = () => Number(hosts.type('host2', "docker inspect --format '{{.State.Pid}}' taken"))
    const settings = network.script('host2', '../compose/.env').split(' ').at(-1)
    const containers = hosts.type('host2', 'docker ps -q')
    await listen('require("dgram").createSocket("udp4").bind(51820)', 51820)
    const hostsPort = join('host2', '--network --insecure')
    assertMentions(hostsPort.output, holder(), 'UDP', 51820, 'NETWORK_PORT', 'compose/.env')
    hosts.type('host2', 'docker rm -f taken')
    await listen('require("net").createServer().listen(8654)', 8654)
    const namesPort = join('host2', '--network --insecure')
    assertMentions(namesPort.output, holder(), '172.17.0.1:8654', 'NETWORK_DNS_PORT', 'compose/.env')
    assert.deepEqual([hostsPort.code, namesPort.code], [1, 1])
    hosts.type('host2', 'docker rm -f taken')
    assert.equal(hosts.type('host2', 'docker ps -q'), containers)
    hosts.type('host2', `printf 'NETWORK_PORT=51900\\nNETWORK_DNS_PORT=8700\\n' >>${settings}`)
  })

  it('touches no container of others when their host comes in, and their services stay where they were', async () => {
    mustJoin('host2', '--network --insecure')
    assert.equal(others('host2'), untouched)
    const found = () => names.map((host) => hosts.dig(host, 'cache.service.consul').join())
    await until('every host finds the cache', () => found().every((address) => address === addresses.host2))
  })

  it('has the demo, typed as ever with no port published', async () => {
    const words = '-h $HOSTNAME -d --network rollcall --dns=172.17.0.1 --dns=8.8.8.8 --dns-search=service.consul'
    hosts.type('host3', 'docker run -d --no-healthcheck --network rollcall --name redis.0 rollcall/redis')
    for (const host of ['host1', 'host2'] as const)
      hosts.type(host, `docker run ${words} --name ${host}_distributed rollcall/distributed_app`)
    hosts.type('host3', `docker run ${words} --name host3_distributed rollcall/distributed_client`)
    const inside = (host: HostName) =>
      hosts.type(host, `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' ${host}_distributed`)
    const apps = [inside('host1'), inside('host2')]
    const report = () => hosts.type('host3', 'docker logs --tail 8 host3_distributed')
    for (const host of ['host1', 'host2'] as const) {
      for (const [element, port] of Object.entries({ server1: 2001, server2: 2002 })) {
        const line = `Application distributed_app with element ${element} on port ${port} found on node ${host} (${addresses[host]}).`
        await until(line, () => report().includes(line))
      }
    }
    await until('both addresses', () => apps.every((address) => report().includes(address)))
    const hits = (host: HostName, place: string) => {
      const program = `fetch("http://${place}:2001/hits").then((r) => r.text()).then(console.log)`
      return hosts.type(host, `docker exec host3_distributed node -e '${program}'`)
    }
    for (const address of apps) await until(`${address} counts`, () => /^\d+ hits?, /.test(hits('host3', address)))
  })

  it('keeps names and connections while a host is upgraded', async () => {
    const redis = hosts.type(
      'host3',
      `docker inspect --format '{{.NetworkSettings.Networks.rollcall.IPAddress}}' redis.0`,
    )
    const options = '--network rollcall -e SERVICE_IGNORE=1'
    run('host2', `${options} --name resolving rollcall/redis node -e '${resolving}' redis redis.service.consul`)
    run('host2', `${options} --name talking rollcall/redis node -e '${talking}'`)
    const answers = () => hosts.type('host2', 'docker logs resolving').split('\n')
    const asked = () => answers().filter((line) => line.includes(' asked ')).length
    await until('both are found', () => asked() >= 2)
    const image = (name: string) => hosts.type('host2', `docker image inspect --format '{{.Id}}' rollcall/${name}`)
    const running = () =>
      hosts.type(
        'host2',
        `docker inspect --format '{{.Image}}' $(docker ps -q --filter label=com.docker.compose.service=network)`,
      )
    const former = image('network')
    assert.equal(running(), former)
    for (const each of ['registry', 'registrator', 'network']) {
      hosts.type('host2', `echo FROM rollcall/${each} | docker build -q --label made=anew -t rollcall/${each} -`)
    }
    const assertStandbyAnswered = watchDnsStandby(hosts, 'host2')
    mustJoin('host2')
    await assertStandbyAnswered()
    assert.notEqual(image('network'), former)
    assert.equal(running(), image('network'))
    assert.equal(image('network:former'), former)
    const then = asked()
    await until('they are found afterwards', () => asked() >= then + 2)
    assert.deepEqual(
      answers()
        .filter((line) => !line.includes(' asked '))
        .sort(),
      [`redis ${redis}`, `redis.service.consul ${redis}`],
    )
    const talk = hosts.type('host2', 'docker logs talking')
    assert.match(talk, /^(pause \d+\n?)+$/)
    console.log(`      the longest pause of a connection: ${talk.split(' ').at(-1)} ms`)
    hosts.type('host2', 'docker rm -f resolving talking')
  })

  it('touches no container of others when a host leaves it', () => {
    hosts.type('host2', 'docker rm -f host2_distributed')
    mustJoin('host2', '--no-network')
    assert.equal(hosts.type('host2', 'docker network ls -q --filter name=^rollcall$'), '')
    assert.equal(others('host2'), untouched)
  })
})
