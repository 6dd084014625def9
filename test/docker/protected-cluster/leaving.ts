/** A host leaves the cluster and comes back, hosts leave their projects and the network, and a dead host is removed. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { fullEffort } from '../../effort.ts'
import { type HostName, root, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import {
  hosts,
  lookUp,
  network,
  networkStatus,
  networkTraces,
  redis,
  registry,
  runScript,
  untilFailed,
} from './cluster.ts'

const traces = (host: HostName) => ({
  alive: new RegExp(`^${host} .* alive `, 'm').test(registry('host1', 'members')),
  server: registry('host1', 'operator raft list-peers').includes(host),
  services: registry('host1', 'catalog nodes').includes(host),
  tokens: registry('host1', 'acl token list').split(`of ${host}\n`).length - 1,
})
const nothing = { alive: false, server: false, services: false, tokens: 0 }
const everything = { alive: true, server: true, services: true, tokens: 4 }
const appRunsOn = (host: HostName) =>
  until(`the application on ${host}`, () => registry('host1', 'catalog nodes -service=distributed_app').includes(host))

/** The firewall rules and routes of projects in a host's kernel, except those that block their addresses. */
const projectTraces = (host: HostName) =>
  hosts.try(
    host,
    `{ iptables-save | grep -v -e ROLLCALL-P-GUARD -e ROLLCALL-P-INPUT; ip route show type unicast; } | grep -E 'ROLLCALL-P-(IN|OUT|SOURCE|TARGET|[0-9])|10\\.212\\.'`,
  ).stdout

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
  const words = ['run', 'host1', '--', process.execPath, '--input-type=module', '-e', program, network.managementToken]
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

export function leavingTests(): void {
  it('the command of a host takes files, and its program ends with it', async () => {
    const folder = network.script('host1', '..')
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

  fullEffort.it('--no-network names the containers that keep a host in the network', () => {
    const { code, output } = hosts.try('host3', network.script('host3', 'join.sh --no-network >/dev/null'))
    assert.equal(code, 1)
    assert.equal(linesMentioning(output, 'redis.0', /\bopen\b/).length, 1, output)
    assert.notEqual(networkTraces('host3'), '')
  })

  it('leave.sh takes the vote, services, tokens, containers and network of its host, while the others answer', async () => {
    await appRunsOn('host2')
    assert.deepEqual(traces('host2'), everything)
    assert.notEqual(projectTraces('host2'), '')
    hosts.type('host2', 'docker run -d --name mine --entrypoint sleep rollcall/registry 1000')
    const containers = () => hosts.type('host2', "docker ps -a --format '{{.Names}}'").split('\n').sort()
    const theirs = containers().filter((name) => !name.startsWith('rollcall-'))
    hosts.untilVotingAndSaved()
    const end = client()
    const output = runScript('host2', 'leave.sh')
    assert.deepEqual(traces('host2'), nothing)
    const { count, failures } = await end()
    assert.deepEqual(failures, [])
    assert.ok(count > 0)
    assert.notDeepEqual(linesMentioning(output, 2, 3), [], `expected the numbers of servers in:\n${output}`)
    assert.deepEqual(containers(), theirs)
    assert.equal(hosts.type('host2', 'docker volume ls -q --filter name=^rollcall_'), '', output)
    assert.equal(networkTraces('host2') + projectTraces('host2'), '')
    assert.equal(hosts.type('host2', 'find /usr/local/bin -name registry -o -name registrator'), '')
  })

  fullEffort.it('the host joins again with a join token, and its programs have tokens that count', async () => {
    runScript('host2', await network.joinWords('host1', '10.0.77.22'))
    assert.deepEqual(traces('host2'), everything)
    await appRunsOn('host2')
  })

  fullEffort.it(
    '--projects "" and --no-network leave nothing in the kernel, and touch no container of others',
    async () => {
      const state = "docker inspect --format '{{.Id}} {{.State.StartedAt}}' mine"
      hosts.type('host3', 'docker rm -f redis.0 open; docker run -d --name mine -e SERVICE_IGNORE=1 rollcall/redis')
      hosts.type('host2', 'docker run -d --no-healthcheck --network rollcall --name redis.1 rollcall/redis')
      const mine = hosts.type('host3', state)
      await until('both hosts have projects', () => projectTraces('host2') !== '' && projectTraces('host3') !== '')
      await Promise.all([
        network.type('host2', network.script('host2', 'join.sh --projects ""')),
        network.type('host3', network.script('host3', 'join.sh --no-network')),
      ])
      await until('host2 has no trace of projects', () => projectTraces('host2') === '')
      assert.equal(networkTraces('host3') + projectTraces('host3'), '')
      assert.equal(hosts.type('host3', 'docker ps -aq --filter ancestor=rollcall/network'), '')
      assert.equal(hosts.type('host3', state), mine)
      await until(
        'host1 is alone with the projects',
        () =>
          linesMentioning(networkStatus('host1').output, 'host1', 'scripts/join.sh --projects').length > 0 &&
          lookUp('host1', 'blog-web-1', 'db').length === 0,
      )
      assert.notEqual(projectTraces('host1'), '')
      await until('host1 reaches host2', () => redis('host1', '-h redis ping') === 'PONG')
    },
  )

  fullEffort.it('leave.sh removes from another host what the cluster has of a dead one', async () => {
    hosts.hosts('kill', 'host3')
    await untilFailed('host3')
    hosts.type('host1', `CONSUL_HTTP_TOKEN=${network.managementToken} ${network.script('host1', 'leave.sh host3')}`)
    assert.deepEqual(traces('host3'), nothing)
    registry('host2', 'kv put a b')
  })

  fullEffort.it('leave.sh --purge removes the tunnel, its key and the rules after the containers are gone', () => {
    hosts.type('host2', 'docker rm -f $(docker ps -aq); docker run -d --entrypoint sleep rollcall/redis 1000')
    assert.match(networkTraces('host2'), /ROLLCALL/)
    const output = runScript('host2', 'leave.sh --purge --yes')
    assert.equal(networkTraces('host2') + projectTraces('host2'), '')
    assert.equal(
      hosts.type(
        'host2',
        'docker volume ls -q --filter name=network-data; docker network ls -q --filter name=rollcall',
      ),
      '',
    )
    // The routes stay, because a container still runs.
    const routes = () => hosts.type('host2', 'ip route show type unreachable')
    assert.match(routes(), /10\.210\.0\.0\/15/)
    hosts.type('host2', /ip route flush .*/.exec(output)?.[0] ?? assert.fail(output))
    assert.equal(routes(), '')
  })
}
