/** scripts/leave.sh on three engines: a host leaves a protected cluster and comes back, and a dead one is removed from another. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type HostName, Hosts, names, root, skipAfterFailure, until } from './hosts.ts'

const hosts = new Hosts('leave')

describe('scripts/leave.sh', () => {
  skipAfterFailure()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-leave-'))
  let management = ''
  const run = (host: HostName, script: string, environment = '') => {
    const { code, output } = hosts.try(host, `${environment} ${folder}/${host}/scripts/${script}`)
    assert.equal(code, 0, output)
    return output
  }
  /** As the operator, at the agent of that host. */
  const registry = (host: HostName, words: string) =>
    hosts.type(host, `CONSUL_HTTP_TOKEN=${management} /usr/local/bin/registry ${words}`)
  const traces = (host: HostName) => ({
    alive: new RegExp(`^${host} .* alive `, 'm').test(registry('host1', 'members')),
    server: registry('host1', 'operator raft list-peers').includes(host),
    services: registry('host1', 'catalog nodes').includes(host),
    tokens: registry('host1', 'acl token list').split(`of ${host}\n`).length - 1,
  })
  const nothing = { alive: false, server: false, services: false, tokens: 0 }
  const everything = { alive: true, server: true, services: true, tokens: 4 }
  const appRunsOn = (host: HostName) =>
    until(`the application on ${host}`, () =>
      registry('host1', 'catalog nodes -service=distributed_app').includes(host),
    )

  before(() => {
    hosts.up()
    hosts.images()
    hosts.removeContainers()
    for (const host of names) {
      for (const each of ['scripts', 'compose'])
        cpSync(join(root, each), join(folder, host, each), {
          recursive: true,
          filter: (path) => !path.endsWith('.env'),
        })
    }
    const first = run('host1', 'join.sh --secure')
    management = /Management token.*: (\S+)/.exec(first)?.[1] ?? ''
    const line = /scripts\/(join\.sh --secure 10\.0\.77\.22 \S+)/.exec(first)?.[1]
    assert.ok(line !== undefined, first)
    run('host2', line)
    run('host3', `${line} --with app`)
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  /** Writes and reads at the agent of host1 until it is asked for what went wrong. */
  const client = () => {
    const program = `
      const failures = []
      let count = 0, isOver = false
      process.stdin.on('end', () => { isOver = true }).resume()
      const ask = async (method) => {
        const headers = { 'X-Consul-Token': process.argv[1] }
        const options = { method, headers, signal: AbortSignal.timeout(20000), ...(method === 'PUT' && { body: 'x' }) }
        const reply = await fetch('http://127.0.0.1:8500/v1/kv/a', options)
        if (!reply.ok) throw new Error(reply.status + ' ' + (await reply.text()))
      }
      while (!isOver) for (const method of ['PUT', 'GET'])
        await ask(method).then(() => count++, (error) => failures.push(String(error.cause ?? error)))
      console.log(JSON.stringify({ count, failures }))`
    const words = ['run', 'host1', '--', process.execPath, '--input-type=module', '-e', program, management]
    const child = spawn(join(root, 'scripts/hosts.sh'), words, {
      env: hosts.environment,
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    let output = ''
    child.stdout.on('data', (text) => {
      output += text
    })
    return async (): Promise<{ count: number; failures: string[] }> => {
      child.stdin.end()
      await new Promise((resolve) => child.once('close', resolve))
      return JSON.parse(output)
    }
  }

  it('the command of a host takes files, and its program ends with it', async () => {
    hosts.type('host1', `echo blue >${folder}/color`)
    registry('host1', `kv put color @${folder}/color`)
    assert.equal(registry('host2', 'kv get color'), 'blue')
    registry('host1', `snapshot save ${folder}/saved.snap`)
    assert.match(registry('host1', `snapshot inspect ${folder}/saved.snap`), /Index/)
    const watches = () => hosts.type('host1', 'docker top rollcall-registry-1').includes('-type=nodes')
    const pid = registry('host1', 'watch -type=nodes true >/dev/null 2>&1 & echo $!')
    await until('the watch runs', watches)
    hosts.type('host1', `kill ${pid}`)
    await until('the watch has ended', () => !watches())
  })

  it('takes the vote, services, tokens and containers of its host, while the others answer', async () => {
    await appRunsOn('host3')
    assert.deepEqual(traces('host3'), everything)
    hosts.type('host3', 'docker run -d --name mine --entrypoint sleep rollcall/registry 1000')
    hosts.untilVotingAndSaved()
    const end = client()
    assert.match(run('host3', 'leave.sh'), /2 of 3 servers remain/)
    assert.deepEqual(traces('host3'), nothing)
    const { count, failures } = await end()
    assert.deepEqual(failures, [])
    assert.ok(count > 0)
    assert.equal(hosts.type('host3', "docker ps -a --format '{{.Names}}'"), 'mine')
    assert.equal(hosts.type('host3', 'find /usr/local/bin -name registry -o -name registrator'), '')
  })

  it('the host joins again with the data that it had, and its programs have tokens that count', async () => {
    run('host3', 'join.sh 10.0.77.22')
    assert.deepEqual(traces('host3'), everything)
    await appRunsOn('host3')
  })

  it('removes from another host what the cluster has of a dead one', async () => {
    hosts.hosts('kill', 'host2')
    await until('its failure', () => /^host2 .* failed /m.test(registry('host1', 'members')))
    run('host1', 'leave.sh host2', `CONSUL_HTTP_TOKEN=${management}`)
    assert.deepEqual(traces('host2'), nothing)
    assert.match(registry('host3', 'kv put a b'), /Success/)
  })
})
