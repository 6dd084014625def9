/** Nothing of the registry can be read or changed from outside. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { names } from '../hosts.ts'
import { captures, hosts, network, registry, secrets } from './cluster.ts'

export function secretTests(): void {
  it('no secret is in a setting, in what Docker shows, or in a log', () => {
    for (const host of names) {
      const shown = [
        readFileSync(network.script(host, '../compose/.env'), 'utf8'),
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
    await hosts.untilLogged('host3', id, /Join failed/)
    assert.doesNotMatch(registry('host1', 'members'), /stranger/)
    hosts.type('host3', `docker rm -fv ${id}`)
  })

  it('between hosts no key, name or value can be read', () => {
    const token = '-token-file=/data/security/tokens/distributed_app'
    assert.match(hosts.type('host2', `docker exec rollcall-registry-1 registry catalog nodes ${token}`), /host3/)
    for (const host of names) {
      const captured = captures.get(host)?.text() ?? ''
      assert.ok(captured.length > 10_000, 'the capture has seen the cluster')
      for (const text of ['distributed_app', 'rollcall-registrator', 'host2', ...secrets]) {
        const found = captured.indexOf(text)
        assert.equal(found, -1, `${host} sends ${JSON.stringify(captured.slice(found - 100, found + 100))}`)
      }
    }
  })
}
