/**
 * The demo on three engines, and its behaviour when hosts fail. scripts/demo.sh checks the output of its steps itself. It runs as the README
 * has it, and then with --book on the same hosts. The tests continue with the containers that it leaves running, and depend on their order.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { addresses, assertReport, type HostName, Hosts, names, root, skipAfterFailure, until } from './hosts.ts'
import { partitionAndHeal } from './partitions.ts'

const hosts = new Hosts('demo')

interface Instance {
  Node: string
  ServiceID: string
  ServicePort: number
}

/** `node/id/port` of every instance in the catalog, sorted. */
const instances = (asked: HostName, service = 'distributed_app') =>
  hosts
    .get<Instance[]>(asked, `/v1/catalog/service/${service}`)
    .map(({ Node, ServiceID, ServicePort }) => `${Node}/${ServiceID}/${ServicePort}`)
    .sort()

const four = ['host1/server1/2001', 'host1/server2/2002', 'host2/server1/2001', 'host2/server2/2002']
const others = (one: HostName) => names.filter((name) => name !== one) as [HostName, HostName]
const put = (host: HostName, key: string, value: string, timeout?: number) =>
  hosts.ask(host, 'PUT', `/v1/kv/${key}`, value, timeout)
const raw = (host: HostName, key: string) => hosts.ask(host, 'GET', `/v1/kv/${key}?raw`).text
const nodeId = (asked: HostName, name: string) =>
  hosts.get<{ Node: string; ID: string }[]>(asked, '/v1/catalog/nodes').find(({ Node }) => Node === name)?.ID
const voters = (asked: HostName) => hosts.get<string[]>(asked, '/v1/status/peers').sort()

/** A DNS server for names outside .consul only. On its one address: a wildcard socket would answer from another. */
const recursor = `
  import { createSocket } from 'node:dgram'
  import { decode, encode } from 'dns-packet'
  const socket = createSocket('udp4')
  socket.on('message', (bytes, from) => {
    const { id, questions: [question] } = decode(bytes)
    const known = question.type === 'A' && !/\\.consul$/.test(question.name)
    const answers = known ? [{ type: 'A', name: question.name, ttl: 60, data: '192.0.2.7' }] : []
    const rcode = /\\.consul$/.test(question.name) ? 3 : 0
    socket.send(encode({ type: 'response', id, flags: 0x180 | rcode, questions: [question], answers }), from.port, from.address)
  })
  socket.bind(53, '8.8.8.8', () => console.log('listening'))`

/** Waits until every host sees three alive members and one leader, and the application on both of its hosts. */
async function whole(): Promise<void> {
  for (const host of names) {
    await until(`three members as ${host} sees them`, () =>
      names.every((name) => hosts.members(host)[name] === 'alive'),
    )
    await until(`a leader as ${host} sees it`, () => hosts.leader(host) !== undefined)
    await until(`four instances as ${host} sees them`, () => instances(host).join() === four.join())
    await until(`both addresses on ${host}`, () => {
      const wanted = [addresses.host2, addresses.host1].sort()
      return hosts.dig(host, 'distributed_app.service.consul').join() === wanted.join()
    })
  }
}

/** The containers of the demo on a host that was switched on again; as typed there, they have no restart policy. */
function startContainers(host: HostName): void {
  hosts.type(host, `docker start ${host}_agent`)
  hosts.type(host, `docker start $(docker ps -aq --filter status=exited --filter status=created)`)
}

/** Runs the demo, and checks what both of its forms promise. @returns its output */
function demo(option: string): string {
  const { code, output, stdout } = hosts.script(['scripts/demo.sh', option])
  assert.equal(code, 0, output)
  const steps = [...stdout.matchAll(/^== (\d+)\. /gm)].map(([, number]) => Number(number))
  assert.deepEqual([steps[0], steps.at(-1)], [1, steps.length], stdout)
  const [page, ...more] = stdout.matchAll(/http:\/\/(127\.0\.0\.1:\d+)\/ui\//g)
  assert.deepEqual(more, [])
  assert.ok(stdout.includes(`ssh -L 8500:${page?.[1]} `), stdout)
  return stdout
}

describe('the demo on three Docker engines', () => {
  skipAfterFailure()
  before(() => {
    hosts.hosts('down')
  })
  after(() => {
    hosts.must(['scripts/hosts.sh', 'down'])
  })

  it('shows join.sh in forty lines, of which none looks like a failure, and leaves the settings of the clone alone', () => {
    const file = join(root, 'compose/.env')
    const settings = () => existsSync(file) && readFileSync(file, 'utf8')
    const before = settings()
    const output = demo('--docker')
    assert.ok(output.split('\n').filter((line) => line !== '').length <= 40, output)
    assert.doesNotMatch(output, /\b(err|warn|fail|cannot)/i)
    assert.match(output, /^host2\$ \.\/scripts\/join\.sh 10\.0\.77\.22\njoin: host2 is a member$/m)
    assert.equal(output.match(/^Application .* found on node/gm)?.length, 4, output)
    assert.equal(output.match(/^We can also resolve DNS/gm)?.length, 1, output)
    assert.equal(settings(), before)
  })

  it('its client goes on with host2 when host1 has no power', async () => {
    hosts.hosts('kill', 'host1')
    const client = '$(docker ps -q --filter label=com.docker.compose.service=distributed_client)'
    const report = [
      'Application distributed_app with element server1 on port 2001 found on node host2 (10.0.77.16).',
      'We can also resolve DNS - distributed_app resolves to 10.0.77.16.',
      'Application distributed_app with element server2 on port 2002 found on node host2 (10.0.77.16).',
      'We can also resolve DNS - distributed_app resolves to 10.0.77.16.',
      'Leaving out server1 on node host1 (10.0.77.22): it is registered, but not healthy.',
      'Leaving out server2 on node host1 (10.0.77.22): it is registered, but not healthy.',
    ].join('\n')
    await until(report, () => hosts.type('host3', `docker logs --tail 6 ${client}`) === report)
  })

  it("--book types the book's chapter, on hosts that an earlier demo has left", () => {
    assertReport(demo('--book'))
  })

  it('leaves exactly four instances, whoever is asked', async () => {
    await whole()
  })

  it('a registrator registers the containers of its own engine, and none of ours', () => {
    const services = hosts.get<Record<string, string[]>>('host1', '/v1/catalog/services')
    assert.deepEqual(Object.keys(services).sort(), ['consul', 'distributed_app', 'redis'])
    const [redis, ...more] = hosts.get<(Instance & { ServiceAddress: string })[]>('host1', '/v1/catalog/service/redis')
    assert.deepEqual(more, [])
    assert.equal(redis?.Node, 'host3')
    assert.equal(redis?.ServicePort, 10000)
    assert.equal(redis?.ServiceID, 'host3:redis.0:6379')
  })

  it('no process of ours would open a debugger when it gets SIGUSR1', () => {
    const list = `sh -c 'for each in /proc/[0-9]*/cmdline; do tr "\\0" " " <$each; echo; done'`
    for (const [host, container, count] of [
      ['host1', 'host1_registrator', 1],
      ['host1', 'host1_distributed', 3],
      ['host3', 'host3_distributed', 1],
    ] as const) {
      const lines = hosts.type(host, `docker exec ${container} ${list}`).split('\n')
      // The shell that started them has the same words.
      const ours = lines.filter((line) => /^(\S*\/)?node .*rollcall\/(?!healthcheck)\w+\.mjs/.test(line))
      assert.equal(ours.length, count, lines.join('\n'))
      for (const line of ours) assert.match(line, / --disable-sigusr1 /, container)
    }
  })

  it('an agent writes its metrics when it gets SIGUSR1, and opens no debugger either', async () => {
    hosts.type('host1', 'docker kill -s USR1 host1_agent')
    const log = () => hosts.type('host1', 'docker logs host1_agent 2>&1')
    await until('the metrics', () => /\[G\] 'consul\.raft\.last_index': /.test(log()))
    assert.doesNotMatch(log(), /Debugger listening/)
  })

  it('a killed Redis is gone from DNS on every host, and one started again is back', async () => {
    hosts.type('host3', 'docker kill redis.0')
    for (const host of names) {
      await until(`no redis on ${host}`, () => hosts.dig(host, 'redis.service.consul').length === 0)
    }
    hosts.type('host3', 'docker rm redis.0; docker run -d -p 10000:6379 --name redis.0 rollcall/redis')
    for (const host of names) {
      await until(`redis on ${host}`, () => hosts.dig(host, 'redis.service.consul').join() === addresses.host3)
    }
  })

  it('the application counts its hits in the Redis it found, together on both hosts', async () => {
    const hits = (host: HostName) => {
      const program = 'fetch("http://127.0.0.1:2001/hits").then((r) => r.text()).then(console.log)'
      return Number(/^(\d+) hit/.exec(hosts.type(host, `docker exec ${host}_distributed node -e '${program}'`))?.[1])
    }
    // Redis has just restarted; each worker reconnects independently.
    for (const host of ['host1', 'host2'] as const) await until(`${host} counts`, () => hits(host) > 0)
    const before = hits('host1')
    assert.equal(hits('host2'), before + 1)
  })

  it('a greeting changed in the key-value store changes the answer without a restart', async () => {
    const program = 'fetch("http://127.0.0.1:2002/").then((r) => r.text()).then(console.log)'
    const greeting = () => hosts.type('host2', `docker exec host2_distributed node -e '${program}'`)
    assert.equal(greeting(), 'Hello World!')
    assert.equal(put('host3', 'distributed_app/config/greeting', 'Hello Rollcall!').text, 'true')
    await until('the new greeting', () => greeting() === 'Hello Rollcall!')
    hosts.ask('host3', 'DELETE', '/v1/kv/distributed_app/config/greeting')
    await until('the old greeting', () => greeting() === 'Hello World!')
  })

  it('a container that asks its own host resolves our names, short and whole, and all others through recursion', async () => {
    // 8.8.8.8, the second --dns of the agent, is a process behind the switch here; it knows one address for every name.
    hosts.must(['ip', '-n', `${hosts.set}-switch`, 'address', 'replace', '8.8.8.8/32', 'dev', 'lo'])
    const upstream = spawn(
      'ip',
      ['netns', 'exec', `${hosts.set}-switch`, process.execPath, '--input-type=module', '-e', recursor],
      { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] },
    )
    try {
      await once(upstream.stdout, 'data')
      const resolve = (name: string) => {
        const program = `require("dns").lookup("${name}", 4, (e, a) => console.log(e ? e.code : a))`
        return hosts.type(
          'host2',
          `docker run --rm --dns=172.17.0.1 --dns=8.8.8.8 --dns-search=service.consul rollcall/redis node -e '${program}'`,
        )
      }
      assert.equal(resolve('redis.service.consul'), addresses.host3)
      assert.equal(resolve('redis'), addresses.host3)
      assert.equal(resolve('host3.node.consul'), addresses.host3)
      assert.equal(resolve('www.example.org'), '192.0.2.7')
      assert.equal(resolve('nobody.service.consul'), 'ENOTFOUND')
    } finally {
      upstream.kill()
    }
  })

  it('four instances after every registrator was restarted', async () => {
    for (const host of names) hosts.type(host, `docker restart ${host}_registrator`)
    await until('redis is still known', () => instances('host1', 'redis').length === 1)
    assert.deepEqual(instances('host2'), four)
  })

  it('a host cut off refuses writes and answers DNS with what it last knew', async () => {
    await whole()
    const cut = 'host2'
    hosts.hosts('cut', cut)
    try {
      // A write that was already forwarded to the leader has an unknown outcome, and the response says so. Once this host knows that
      // it has no leader, it rejects writes.
      await until('writes are refused', () => {
        const { status, text } = put(cut, 'test/maybe', 'maybe', 20_000)
        assert.equal(status, 500, text)
        return text === 'No cluster leader'
      })
      const { status, text } = put(cut, 'test/cut', 'never', 20_000)
      assert.deepEqual({ status, text }, { status: 500, text: 'No cluster leader' })
      assert.deepEqual(hosts.dig(cut, 'distributed_app.service.consul'), [addresses.host2, addresses.host1].sort())
      assert.equal(hosts.dig(cut, 'consul.service.consul').length, 3)
      await until('a write on the others', () => put('host1', 'test/others', 'written').text === 'true')
    } finally {
      hosts.hosts('heal', cut)
    }
    await whole()
    await until('what the others wrote', () => raw(cut, 'test/others') === 'written')
    assert.equal(hosts.ask('host1', 'GET', '/v1/kv/test/cut').status, 404)
    assert.equal(put(cut, 'test/cut', 'healed').text, 'true')
  })

  it('cut off and healed again and again: they agree again, nobody leads falsely, no write is lost', async () => {
    const count = Number(process.env.CUTS ?? 2)
    await whole()
    const { rounds, acknowledged, reads, terms } = await partitionAndHeal(hosts, count, (line) =>
      console.log(`      ${line}`),
    )
    const longest = Math.max(...rounds.map(({ agreed }) => agreed))
    const lastRead = Math.max(...rounds.map((round) => round.lastRead))
    console.log(
      `      ${count} rounds: agreed after ${longest.toFixed(2)} s at most; ${terms} terms had a leader, each one; ` +
        `${acknowledged} acknowledged writes, all there; ${reads} default and consistent reads, none out of date, ` +
        `none answered later than ${Math.round(lastRead)} ms after its host was cut off`,
    )
  })

  it('with the leader host without power, a write succeeds elsewhere; it comes back from its disk', async () => {
    await whole()
    const dead = hosts.leader('host3') as HostName
    const [one, two] = others(dead)
    const id = nodeId(one, dead)
    assert.match(id ?? '', /^[0-9a-f-]{36}$/)
    assert.equal(put(one, 'test/before', dead).text, 'true')

    hosts.hosts('kill', dead)
    await until('a write through another host', () => put(one, 'test/after', 'written', 1000).text === 'true')

    for (const host of [one, two]) {
      await until(`${dead} known dead on ${host}`, () => hosts.members(host)[dead] === 'failed')
      for (const name of ['consul.service.consul', 'distributed_app.service.consul']) {
        await until(`no instance of ${dead} in ${name} on ${host}`, () => {
          const answer = hosts.dig(host, name)
          return answer.length > 0 && !answer.includes(addresses[dead])
        })
      }
    }

    hosts.hosts('start', dead)
    startContainers(dead)
    await whole()
    assert.equal(nodeId(one, dead), id)
    assert.equal(raw(dead, 'test/after'), 'written')
    assert.equal(raw(dead, 'test/before'), dead)
  })

  it('host1 with its disk lost, and the same words typed again, joins the living cluster', async () => {
    await whole()
    put('host2', 'test/kept', 'kept')
    hosts.type('host1', 'docker rm -fv host1_agent')
    hosts.type(
      'host1',
      `PUBLIC_IP="$(ifconfig ens160 | awk -F ' *|:' '/inet /{print $3}')"
       docker run -d -h $HOSTNAME -p 8300:8300 -p 8301:8301 -p 8301:8301/udp -p 8302:8302 -p 8302:8302/udp \
         -p 8400:8400 -p 8500:8500 -p 53:53/udp --dns=172.17.0.1 --dns=8.8.8.8 --dns-search=service.consul \
         --name host1_agent rollcall/registry -server -advertise=$PUBLIC_IP -bootstrap-expect=3`,
    )
    await whole()
    for (const host of names) {
      await until(`the old key on ${host}`, () => raw(host, 'test/kept') === 'kept')
      await until(`three voters as ${host} sees them`, () => voters(host).length === 3)
    }
  })
})
