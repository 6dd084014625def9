/** The real `consul lock`, `watch` and `exec` beside ours, on one of our agents; and our `exec` with one of Consul's. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from '../../src/client/client.ts'
import { watch } from '../../src/client/watch.ts'
import { watchTarget } from '../../src/client/watch-target.ts'
import { formerText } from '../conformance/later/later-answers.ts'
import { Cluster, type Host, program, run, until } from '../processes/cluster.ts'
import { consulBinary, PeerConsul } from './consul.ts'

describe('beside the real consul command, on one of our agents', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const http = `-http-addr=${host.address}:8500`
  let theirs = ''

  before(async function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    theirs = binary
    const config = join(cluster.folder, 'agent.json')
    writeFileSync(config, '{"disable_remote_exec":false}')
    host.start('-server', '-bootstrap', '-rpc-port=-1', '-dns-port=-1', `-config-file=${config}`)
    await until('a leader', async () => (await host.leader()) !== '')
  })
  after(() => cluster.end())

  /**
   * Each program several times at once; what happened, in order: `+` begun, `-` ended. Nobody ends before `together` have
   * begun.
   */
  async function contended(name: string, together: number, ...flags: string[]): Promise<string[]> {
    const file = join(cluster.folder, name)
    const meet = `until [ $(grep -c + ${file}) -ge ${together} ]; do sleep 0.02; done`
    const child = `echo + >> ${file}; ${meet}; sleep 0.1; echo - >> ${file}`
    const contenders = [theirs, program, theirs, program]
    const ended = await Promise.all(contenders.map((command) => run(['lock', http, ...flags, name, child], command)))
    assert.deepEqual(ended, Array(4).fill({ code: 0, output: '' }))
    assert.ok(existsSync(file))
    return readFileSync(file, 'utf8').trim().split('\n')
  }

  function most(steps: readonly string[]): number {
    let held = 0
    return Math.max(...steps.map((step) => (held += step === '+' ? 1 : -1)))
  }

  it('one lock is held by one of them at a time', async () => {
    const steps = await contended('lock', 1)
    assert.deepEqual([steps.length, most(steps)], [8, 1])
    assert.equal(await host.get('lock/.lock'), undefined)
  })

  it('a semaphore has as many holders as it allows, from both', async () => {
    const steps = await contended('semaphore', 2, '-n=2')
    assert.deepEqual([steps.length, most(steps)], [8, 2])
    assert.equal(await host.get('semaphore/.lock'), undefined)
  })

  it('exec of either has agents of the other run a command', async () => {
    const peer = await PeerConsul.start(theirs, 'peer', ['-hcl=disable_remote_exec = false'])
    try {
      // Silent for longer than the command waits, which a busy agent must not be.
      const command = ['-wait=5s', 'echo one; sleep 5.2; echo two >&2; exit 3']
      const [real, own] = await Promise.all([
        run(['exec', http, ...command], theirs),
        run(['exec', `-http-addr=${peer.address}`, ...command]),
      ])
      for (const [{ code, output }, node] of [
        [real, 'host1'],
        [own, 'peer'],
      ] as const) {
        assert.equal(code, 2, output)
        for (const line of [`    ${node}: one`, `    ${node}: two`, `==> ${node}: finished with exit code 3`]) {
          assert.ok(output.split('\n').includes(line), output)
        }
        assert.match(output, /^1 \/ 1 node\(s\) completed \/ acknowledged$/m)
      }
    } finally {
      await peer.stop()
    }
  })

  it('a watch shows the same', async () => {
    await host.put('some/key', 'value')
    await host.http(
      'PUT',
      '/v1/agent/service/register',
      '{"Name":"web","Port":80,"Tags":["a","b"],"Meta":{"k":"v"},"Check":{"TTL":"1h","Status":"passing"}}',
    )
    await host.http('PUT', '/v1/event/fire/deploy', 'now')
    const client = new Client({ base: `http://${host.address}:8500`, fetch: (url, init) => fetch(url, init) })
    const options = { signal: new AbortController().signal, pause: async () => {}, onError: assert.ifError }
    for (const parameters of [
      { type: 'key', key: 'some/key' },
      { type: 'key', key: 'none' },
      { type: 'keyprefix', prefix: 'some/' },
      { type: 'keyprefix', prefix: 'none' },
      { type: 'services' },
      { type: 'nodes' },
      { type: 'service', service: 'web', tag: 'a', passingonly: true },
      { type: 'service', service: 'web', tag: 'other' },
      { type: 'checks' },
      { type: 'checks', service: 'web' },
      { type: 'checks', state: 'critical' },
      { type: 'event', name: 'deploy' },
    ]) {
      const words = Object.entries(parameters).map(([name, value]) => `-${name}=${value}`)
      const real = await run(['watch', http, ...words], theirs)
      const { value: own } = await watch(client, watchTarget(parameters), options).next()
      // The command of 1.8.7 leaves out the fields that it does not know.
      const known = (value: unknown) => JSON.parse(formerText('/v1/health/', JSON.stringify(value)))
      assert.deepEqual(known(own?.value), known(JSON.parse(real.output)), words.join(' '))
    }
  })
})
