/** scripts/join.sh --secure on three engines: the demo runs, and nothing of the registry can be read or changed from outside. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertReport, copyHostFiles, type HostName, Hosts, names, root, skipAfterFailure, until } from './hosts.ts'

const hosts = new Hosts('secure')

describe('join.sh --secure', () => {
  skipAfterFailure()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-secure-'))
  const home = (host: HostName) => join(folder, host)
  const run = (host: HostName, words: string) => {
    const { code, output } = hosts.try(host, `${home(host)}/scripts/join.sh ${words}`)
    assert.equal(code, 0, output)
    return output
  }
  const inRegistry = (host: HostName, words: string) =>
    hosts.type(host, `docker exec $(docker ps -q --filter label=com.docker.compose.service=registry) ${words}`)
  const capturedPorts = ['8300', '8301', '8302', '8500', '8501']
  const captures: { process: ChildProcess; bytes: Buffer[] }[] = []
  const secrets: string[] = []

  before(async () => {
    hosts.up()
    hosts.images()
    hosts.removeContainers()
    for (const host of names) {
      copyHostFiles(home(host))
    }
    for (const host of names) {
      const words = ['netns', 'exec', `${hosts.set}-switch`, 'python3', join(root, 'test/docker/frame-capture.py')]
      const process = spawn('ip', [...words, host, ...capturedPorts], { stdio: ['ignore', 'pipe', 'pipe'] })
      const bytes: Buffer[] = []
      process.stdout.on('data', (chunk: Buffer) => bytes.push(chunk))
      await once(process.stderr, 'data')
      captures.push({ process, bytes })
    }
  })
  after(() => {
    for (const { process } of captures) process.kill()
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('makes a protected cluster of three hosts, with one line for the next ones', async () => {
    const first = run('host1', '--secure --with app')
    const management = /Management token.*: (\S+)/.exec(first)?.[1] ?? ''
    assert.match(management, /^[0-9a-f-]{36}$/)
    const line = /scripts\/join\.sh (--secure 10\.0\.77\.22 (\S+))/.exec(first)
    assert.ok(line?.[1] !== undefined, first)
    run('host2', `${line[1]} --with app`)
    run('host3', `${line[1]} --with client`)
    secrets.push(management, line[2]?.split('.')[1] ?? '')
    for (const host of names) {
      for (const name of ['agent', 'registrator', 'distributed_app', 'distributed_client']) {
        secrets.push(inRegistry(host, `cat /data/security/tokens/${name}`))
      }
    }
    assert.equal(new Set(secrets).size, 14)
  })

  it('the demo runs', async () => {
    await until('the report of four instances', () => {
      const log = 'docker logs --tail 40 $(docker ps -q --filter label=com.docker.compose.service=distributed_client)'
      assertReport(hosts.type('host3', log))
      return true
    })
  })

  it('run again it changes nothing, and prints no token', () => {
    const containers = () =>
      hosts.type('host1', "docker inspect --format '{{.Id}} {{.State.StartedAt}}' $(docker ps -aq)")
    const before = containers()
    const output = run('host1', '--secure')
    for (const secret of secrets) assert.ok(!output.includes(secret))
    assert.equal(containers(), before)
  })

  it('no secret is in a setting, in what Docker shows, or in a log', () => {
    for (const host of names) {
      const shown = [
        readFileSync(join(home(host), 'compose/.env'), 'utf8'),
        hosts.type(host, 'docker inspect $(docker ps -aq)'),
        hosts.type(host, 'for each in $(docker ps -aq); do docker logs $each 2>&1; done'),
      ].join('\n')
      for (const secret of secrets) assert.ok(!shown.includes(secret), `a secret is visible on ${host}`)
    }
  })

  it('another host gets nothing without a token or certificate, but for the state of the servers', () => {
    const program = `
      import { connect } from 'node:net'
      process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'
      const ask = (url, method = 'GET') => fetch(url, { method, signal: AbortSignal.timeout(5000) })
        .then(({ status }) => status, ({ cause }) => cause?.code ?? 'closed')
      const answers = {}
      for (const base of ['http://10.0.77.22:8500', 'https://10.0.77.22:8501']) {
        for (const path of ['kv/a', 'agent/self', 'operator/raft/configuration', 'rollcall/security', 'status/leader'])
          answers[path] = [...(answers[path] ?? []), await ask(base + '/v1/' + path)]
        answers.put = [...(answers.put ?? []), await ask(base + '/v1/kv/a', 'PUT')]
      }
      for (const port of [53, 8400]) answers[port] = await new Promise((resolve) => {
        const socket = connect({ host: '10.0.77.22', port, timeout: 5000 }, () => resolve('open'))
        socket.on('error', ({ code }) => resolve(code)).on('timeout', () => resolve('silent'))
      })
      console.log(JSON.stringify(answers))`
    const words = [
      'scripts/hosts.sh',
      'run',
      'host3',
      '--',
      process.execPath,
      '--no-warnings',
      '--input-type=module',
      '-e',
      program,
    ]
    assert.deepEqual(JSON.parse(hosts.must(words)), {
      'kv/a': [403, 403],
      'agent/self': [403, 403],
      'operator/raft/configuration': [403, 403],
      'rollcall/security': [403, 403],
      'status/leader': [200, 200],
      put: [403, 403],
      53: 'ECONNREFUSED',
      8400: 'ECONNREFUSED',
    })
    assert.equal(hosts.try('host3', 'dig +time=1 +tries=1 @10.0.77.22 consul.service.consul').code, 9)
  })

  it('an agent without a certificate is no member', async () => {
    const data = '-node=stranger -client=127.0.0.1 -http-port=9500 -dns-port=-1 -rpc-port=-1 -serf-lan-port=9301'
    const id = hosts.type(
      'host3',
      `docker run -d --entrypoint registry rollcall/registry agent ${data} -data-dir=/data -retry-join=10.0.77.22`,
    )
    await until('a refusal', () => /Join failed/.test(hosts.type('host3', `docker logs ${id} 2>&1`)))
    assert.doesNotMatch(inRegistry('host1', 'registry members -token-file=/data/security/tokens/agent'), /stranger/)
    hosts.type('host3', `docker rm -fv ${id}`)
  })

  it('between hosts no key, name or value can be read', () => {
    const token = '-token-file=/data/security/tokens/distributed_app'
    assert.match(inRegistry('host2', `registry catalog nodes ${token}`), /host3/)
    for (const { bytes } of captures)
      assert.ok(Buffer.concat(bytes).length > 10_000, 'the capture has seen the cluster')
    for (const [at, { bytes }] of captures.entries()) {
      const captured = Buffer.concat(bytes).toString('latin1')
      for (const text of ['distributed_app', 'rollcall-registrator', 'host2', ...secrets]) {
        const found = captured.indexOf(text)
        assert.equal(found, -1, `${names[at]} sends ${JSON.stringify(captured.slice(found - 100, found + 100))}`)
      }
    }
  })

  it('protects hosts that run open, and the demo goes on when tokens are required', async () => {
    hosts.removeContainers()
    for (const host of names) rmSync(join(home(host), 'compose/.env'))
    const open = run('host1', '--with app')
    assert.match(open, /open: everybody who reaches 10\.0\.77\.22 may read and change everything/)
    run('host2', '10.0.77.22 --with app')
    run('host3', '10.0.77.22 --with client')
    const first = run('host1', '--secure')
    const management = /Management token.*: (\S+)/.exec(first)?.[1] ?? ''
    for (const output of [first, run('host2', '--secure'), run('host3', '--secure')]) {
      assert.match(output, /still open: requests without a token succeed; "registry secure -require-tokens"/)
    }
    const container = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
    const last = `docker exec -e CONSUL_HTTP_TOKEN=${management} ${container} registry secure -require-tokens`
    assert.match(hosts.type('host2', last), /requests need a token/)
    await until('requests without a token are refused', () => hosts.ask('host2', 'GET', '/v1/kv/a').status === 403)
    const client = 'docker ps -q --filter label=com.docker.compose.service=distributed_client'
    const since = hosts.type('host3', 'date +%s')
    await until('a new report of four instances', () => {
      assertReport(hosts.type('host3', `docker logs --since ${since} $(${client})`))
      return true
    })
  })
})
