/**
 * The demo on three engines, and its behaviour when hosts fail. scripts/demo.sh checks the output of its steps itself. It runs as the README
 * has it, and at full effort also with --book on the same hosts. The tests continue with the containers that it leaves running, and depend on their order.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { byEffort, fullEffort } from '../../effort.ts'
import { assertMentions } from '../../mentions.ts'
import { assertCountContinued, assertRecovery } from '../../scripts/power-cut-output.ts'
import {
  addresses,
  assertReport,
  composeConfig,
  type HostName,
  Hosts,
  names,
  root,
  skipAfterFailure,
  until,
} from '../hosts.ts'
import { partitionAndHeal } from '../partitions.ts'

const hosts = new Hosts('demo')

interface Instance {
  Node: string
  ServiceID: string
  ServicePort: number
  CreateIndex: number
}

/** `node/id/port` of every instance in the catalog, sorted. */
const instances = (asked: HostName, service = 'distributed_app') =>
  hosts
    .get<Instance[]>(asked, `/v1/catalog/service/${service}`)
    .map(({ Node, ServiceID, ServicePort }) => `${Node}/${ServiceID}/${ServicePort}`)
    .sort()

const four = ['host1/server1/2001', 'host1/server2/2002', 'host2/server1/2001', 'host2/server2/2002']
const put = (host: HostName, key: string, value: string, timeout?: number) =>
  hosts.ask(host, 'PUT', `/v1/kv/${key}`, value, timeout)
const raw = (host: HostName, key: string) => hosts.ask(host, 'GET', `/v1/kv/${key}?raw`).text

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

/** Cuts the power, and checks the output against the Redis that now runs on host2. @returns the first and the last count that it shows */
function powerCut(): { first: number; last: number } {
  const output = hosts.must(['scripts/demo.sh', '--docker', '--power-cut'])
  assertRecovery(output)
  const counts = assertCountContinued(output)
  assert.match(output, /^redis +host1 +1 of 1 +host2$.*^Cutting .*^redis +host2 /ms)
  assert.match(hosts.must(['scripts/hosts.sh', 'status']), /^host1 \S+ off /)
  const stored = hosts.type('host2', 'docker exec counter-redis-1 redis-cli get distributed_app:hits')
  assert.ok(Number(stored) >= counts.last, `${stored}\n${output}`)
  return counts
}

/** Runs the demo, and checks what both of its forms promise. @returns its output */
function demo(option: string): string {
  // The demo builds its images from dist/, which test/docker/images.sh replaces under this lock.
  mkdirSync(join(root, '.cache'), { recursive: true })
  const { code, output, stdout } = hosts.script(['flock', '-o', '.cache/test-images.lock', 'scripts/demo.sh', option])
  assert.equal(code, 0, output)
  const steps = [...stdout.matchAll(/^== (\d+)\. /gm)].map(([, number]) => Number(number))
  assert.deepEqual([steps[0], steps.at(-1)], [1, steps.length], stdout)
  const [page, ...more] = stdout.matchAll(/http:\/\/(127\.0\.0\.1:\d+)\/ui\//g)
  assert.deepEqual(more, [])
  assert.ok(stdout.includes(`ssh -L 8500:${page?.[1]} `), stdout)
  return stdout
}

describe('the demo on three Docker engines', () => {
  let lastCount = 0
  skipAfterFailure()
  before(() => {
    hosts.hosts('down')
    // At full effort, the demo starts its hosts and builds its own images.
    if (byEffort(false, true)) return
    hosts.hosts('up')
    hosts.images()
  })
  after(() => {
    hosts.must(['scripts/hosts.sh', 'down'])
  })

  it('shows join.sh and the plugin in forty lines, of which none looks like a failure, and leaves the settings of the clone alone', () => {
    const file = join(root, 'compose/.env')
    const settings = () => existsSync(file) && readFileSync(file, 'utf8')
    const before = settings()
    const output = demo('--docker')
    assert.ok(output.split('\n').filter((line) => line !== '').length <= 40, output)
    assert.doesNotMatch(output, /\b(err|warn|fail|cannot)/i)
    assert.match(output, /^host2\$ \.\/scripts\/join\.sh 10\.0\.77\.22 JOIN_TOKEN\nhost2 has joined the cluster$/m)
    assert.match(
      output,
      /^host1\$ docker rollcall compose .* up -d\n.*\ndistributed_app +host1, host2 .*\ndistributed_client +host3 /m,
    )
    assert.equal(output.match(/^Application .* found on node/gm)?.length, 4, output)
    assert.equal(output.match(/^We can also resolve DNS/gm)?.length, 1, output)
    assertMentions(output, 'scripts/demo.sh --power-cut')
    assert.equal(settings(), before)
  })

  it('has secured the cluster, and join.sh has kept the management token, because it had no terminal', () => {
    for (const host of names) assert.equal(hosts.ask(host, 'GET', '/v1/kv/a').status, 403)
    const agent = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
    const printed = readFileSync(join(hosts.disk('host1'), 'rollcall/management-token'), 'utf8').trim()
    assert.equal(hosts.type('host1', `docker exec -u 10001 ${agent} cat /data/management-token`), printed)
  })

  it('--power-cut shows that host2 takes all requests and continues the count, and the client goes on with host2', async () => {
    lastCount = powerCut().last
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

  fullEffort.it('host1 comes back by itself, and a second --power-cut continues the same count', () => {
    hosts.must(['scripts/demo.sh', '--docker', '--power-on'])
    const { first } = powerCut()
    assert.ok(first > lastCount, `expected a count above ${lastCount}, received ${first}`)
  })

  fullEffort.it('a repeated demo keeps nothing of the counter', () => {
    demo('--docker')
    const leftovers = "docker ps -a --format '{{.Names}}'; find /var/lib/rollcall-projects /var/lib/rollcall-backups"
    for (const host of names) assert.doesNotMatch(hosts.type(host, leftovers), /counter|recovery/)
  })

  if (byEffort(false, true)) {
    it('the demo goes on when join.sh --secure protects a running cluster', async () => {
      const joinScript = (host: HostName, words = '') =>
        hosts.type(
          host,
          `JOIN_FILES_PORT=none DOCKER_CONFIG=${composeConfig()} ${hosts.disk(host)}/rollcall/scripts/join.sh ${words}`,
        )
      hosts.removeContainers()
      for (const host of names) {
        rmSync(join(hosts.disk(host), 'rollcall/compose/.env'))
        const words = `--insecure --with ${host === 'host3' ? 'client' : 'app'} ${host === 'host1' ? '' : addresses.host1}`
        assertMentions(joinScript(host, words), 'scripts/join.sh --secure')
      }
      hosts.untilVotingAndSaved()
      await until('four healthy instances', () => hosts.dig('host3', 'distributed_app.service.consul').length === 2)
      const outputs = names.map((host) => joinScript(host, '--secure'))
      for (const output of outputs) assertMentions(output.split('\n').at(-5), 'registry secure -require-tokens')
      hosts.type(
        'host1',
        'docker exec $(docker ps -q --filter label=com.docker.compose.service=registry) test ! -e /data/management-token',
      )
      assert.equal(hosts.ask('host2', 'GET', '/v1/kv/a').status, 404)
      const management = /Management token.*: (\S+)/.exec(outputs[0] ?? '')?.[1] ?? assert.fail(outputs[0])
      hosts.type(
        'host2',
        `docker exec -e CONSUL_HTTP_TOKEN=${management} $(docker ps -q --filter label=com.docker.compose.service=registry) registry secure -require-tokens`,
      )
      await until('requests without a token are refused', () => hosts.ask('host2', 'GET', '/v1/kv/a').status === 403)
      const since = hosts.type('host3', 'date +%s')
      await until('a new report of four instances', () => {
        assertReport(
          hosts.type(
            'host3',
            `docker logs --since ${since} $(docker ps -q --filter label=com.docker.compose.service=distributed_client)`,
          ),
        )
        return true
      })
    })

    bookTests()
    furtherBookTests()
  }
})

function bookTests(): void {
  it("--book types the book's chapter, on hosts that an earlier demo has left", () => {
    assertReport(demo('--book'))
  })

  it("--power-cut refuses the book's application, which publishes no port", () => {
    const { code, output } = hosts.script(['scripts/demo.sh', '--docker', '--power-cut'])
    assert.equal(code, 1, output)
    assertMentions(output, 'scripts/demo.sh --docker')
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

  it('four instances after every registrator was restarted', async () => {
    // The index shows an instance that was removed and has registered again.
    const registrations = () =>
      hosts
        .get<Instance[]>('host2', '/v1/catalog/service/distributed_app')
        .map(({ CreateIndex }) => CreateIndex)
        .sort()
    const before = registrations()
    // Only a registrator that works again registers this container, and removes its service afterwards.
    const marker = 'docker run -d --no-healthcheck -p 6379 -e SERVICE_NAME=marker --name marker rollcall/redis'
    for (const host of names)
      hosts.type(host, `docker stop ${host}_registrator && ${marker} && docker start ${host}_registrator`)
    await until('a marker on each host', () => instances('host2', 'marker').length === 3)
    for (const host of names) hosts.type(host, 'docker rm -f marker')
    await until('no marker', () => instances('host2', 'marker').length === 0)
    assert.equal(instances('host2', 'redis').length, 1)
    assert.deepEqual(instances('host2'), four)
    assert.deepEqual(registrations(), before)
  })
}

/** These tests continue with the containers of the book's chapter. */
function furtherBookTests(): void {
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
      // The host suspects the other two hosts. It prefers local instances, and keeps the only instance of a service.
      for (const name of ['distributed_app.service.consul', 'consul.service.consul'])
        await until(`${name} leads only to ${cut}`, () => hosts.dig(cut, name).join() === addresses[cut])
      assert.deepEqual(hosts.dig(cut, 'redis.service.consul'), [addresses.host3])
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
}
