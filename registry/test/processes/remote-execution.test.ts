/** Programs that an agent runs by its configuration: handlers of watches, and commands of `exec`. */

import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { lives } from '../../../test/lives.ts'
import { mentioning } from '../../../test/mentions.ts'
import { Cluster, type Host, Process, run, until } from './cluster.ts'

describe('programs that an agent runs', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const http = `-http-addr=${host.address}:8500`
  const file = (name: string) => join(cluster.folder, name)
  const textOf = (name: string) => (existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '')
  const told: string[] = []
  const hook = createServer((request, response) => {
    const bytes: Buffer[] = []
    request.on('data', (piece: Buffer) => bytes.push(piece))
    request.on('end', () => {
      const { method, url, headers } = request
      told.push(
        `${method} ${url} ${headers['x-from']} ${Number(headers['x-consul-index']) > 0} ${Buffer.concat(bytes)}`,
      )
      response.end()
    })
  })

  const watches = (...list: unknown[]) =>
    writeFileSync(file('agent.json'), JSON.stringify({ disable_remote_exec: false, watches: list }))
  const appending = (name: string) => ({ args: ['/bin/sh', '-c', `echo "$CONSUL_INDEX $(cat)" >> ${file(name)}`] })
  const site = { type: 'key', key: 'site', ...appending('site') }

  before(async () => {
    await new Promise<void>((resolve) => hook.listen(0, '127.0.0.1', resolve))
    const path = `http://127.0.0.1:${(hook.address() as AddressInfo).port}/hook`
    const config = { path, method: 'PUT', header: { 'X-From': ['rollcall'] } }
    watches(site, { type: 'keyprefix', prefix: 'hooked/', handler_type: 'http', http_handler_config: config })
    host.start('-server', '-bootstrap', '-rpc-port=-1', '-dns-port=-1', `-config-file=${file('agent.json')}`)
    await until('a leader', async () => (await host.leader()) !== '')
  })
  after(async () => {
    hook.close()
    await cluster.end()
  })

  it('handlers of watches are told each change: programs and addresses', async () => {
    await host.put('site', 'v1')
    await until('the program to be told', () => /^\d+ \{.*"Value":"djE=".*\}$/m.test(textOf('site')))
    await host.put('hooked/a', 'v1')
    await until('the address to be told', () =>
      told.some((line) => /^PUT \/hook rollcall true \[\{.*"Key":"hooked\/a".*\}\]$/.test(line)),
    )
  })

  it('a reload begins new watches, ends others, and tells those that stay nothing twice', async () => {
    const before = textOf('site')
    watches(site, { type: 'key', key: 'site', ...appending('second') })
    await host.http('PUT', '/v1/agent/reload')
    await until('the new one to be told', () => textOf('second').includes('djE='))
    await host.put('hooked/b', 'v1')
    await host.put('site', 'v2')
    await until('both to be told', () => ['site', 'second'].every((name) => textOf(name).includes('djI=')))
    assert.equal(textOf('site').slice(before.length).trim().split('\n').length, 1)
    assert.ok(!told.some((line) => line.includes('hooked/b')))
  })

  it('a reload names the watch that is wrong, and changes nothing', async () => {
    watches(site, { type: 'key', args: ['true'] })
    await assert.rejects(
      host.http('PUT', '/v1/agent/reload'),
      mentioning('watches[1]', 'Must specify a single key to watch'),
    )
    await host.put('site', 'v3')
    await until('the former ones to go on', () => textOf('second').includes('djM='))
  })

  it('exec shows what a command says, and whether it failed', async () => {
    // `exec` gives up on an agent that stalls for longer than this.
    const words = ['exec', http, '-wait=3s']
    assert.deepEqual(await run([...words, 'echo one; sleep 3.2; printf two']), {
      code: 0,
      output:
        '    host1: one\n    host1: two\n==> host1: finished with exit code 0\n1 / 1 node(s) completed / acknowledged\n',
    })
    const failed = await run([...words, '-shell=false', '/bin/sh', '-c', 'exit 3'])
    assert.equal(failed.code, 2)
    assert.match(failed.output, /^==> host1: finished with exit code 3$/m)
    const nobody = await run(['exec', http, '-wait=1s', '-node=^other$', 'true'])
    assert.equal(nobody.code, 0)
    assert.match(nobody.output, /^0 \/ 0 node\(s\) completed \/ acknowledged\n.*disable_remote_exec/)
    await assert.rejects(host.http('GET', '/v1/kv/_rexec?keys'), /: 404 /, 'nothing is left in the store')
  })

  it('a job that is none is refused, and the agent goes on', async () => {
    const errors = () => host.process?.lines('[ERR] agent:').length ?? 0
    const earlier = errors()
    for (const [at, job] of ['{"Args":7}', '{}', 'null', 'echo', '{"Command":["a"]}'].entries()) {
      const created = await host.http('PUT', '/v1/session/create', '{"Behavior":"delete"}')
      const { ID: Session } = (await created.json()) as { ID: string }
      await host.http('PUT', `/v1/kv/_rexec/${Session}/job?acquire=${Session}`, job)
      await host.http('PUT', '/v1/event/fire/_rexec', JSON.stringify({ Prefix: '_rexec', Session }))
      await until('it to be refused', () => errors() === earlier + at + 1)
      await host.http('PUT', `/v1/session/destroy/${Session}`)
    }
  })

  it('exec interrupted ends what still runs, with all it started', async () => {
    const asking = new Process(['exec', http, '-wait=3s', 'sleep 600 & echo $!; wait'])
    const pid = Number((await asking.shows(/host1: (\d+)/))[1])
    assert.ok(lives(pid))
    await asking.signal('SIGINT')
    await until('the program to end', () => !lives(pid))
  })

  it('exec says what is wrong before it asks anybody', async () => {
    for (const [words, said] of [
      [['-node=(', 'true'], /^Failed to compile node filter regexp: /],
      [['-tag=a', 'true'], /^Cannot provide tag filter without service filter\.$/m],
      [['-wait=soon', 'true'], /-wait.*soon/],
      [[], /^Must specify a command to execute$/m],
    ] as const) {
      const { code, output } = await run(['exec', http, ...words])
      assert.equal(code, 1)
      assert.match(output, said)
    }
  })
})
