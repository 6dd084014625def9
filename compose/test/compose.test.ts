import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mentioning } from '../../test/mentions.ts'
import { compose } from '../deploy/src/cli/commands/compose.ts'
import { composeRequest, ProxyBench, project } from './proxy-bench.ts'

describe('docker rollcall compose', () => {
  let bench: ProxyBench
  const { DOCKER_CONFIG = '' } = process.env
  let folder: string
  /** Further keys of each service. */
  let keys: object

  /** Runs the command with a stand-in for Docker that knows the project and does nothing else. @returns the standard output */
  async function run(hostsByService: Record<string, string>, ...args: string[]): Promise<string> {
    const services = Object.entries(hostsByService).map(([name, host]) => [
      name,
      { image: 'app', network_mode: 'none', labels: { 'rollcall.host': host }, ...keys },
    ])
    const model = JSON.stringify({ name: project, services: Object.fromEntries(services) })
    writeFileSync(join(folder, 'docker.json'), model)
    const cluster = bench.cluster()
    const { log } = console
    const lines: string[] = []
    console.log = (line) => lines.push(line)
    try {
      assert.equal(await compose(cluster, args), 0)
      return lines.join('\n')
    } finally {
      console.log = log
      cluster.close()
    }
  }

  beforeEach(() => {
    bench = new ProxyBench()
    keys = {}
    folder = mkdtempSync(join(tmpdir(), 'compose-test-'))
    const docker = join(folder, 'docker')
    writeFileSync(
      docker,
      '#!/bin/sh\ncase "$*" in *config*) read -r model <"$0.json"; printf %s "$model" ;; *--dryrun*) exit 16 ;; *) echo "$*" >"$0.args" ;; esac\n',
      {
        mode: 0o755,
      },
    )
    process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND = docker
    process.env.DOCKER_CONFIG = folder
  })
  afterEach(() => {
    delete process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND
    delete process.env.COMPOSE_REMOVE_ORPHANS
    process.env.DOCKER_CONFIG = DOCKER_CONFIG
    rmSync(folder, { recursive: true })
    bench.close()
  })

  it('refuses a dry run of a project that cannot be placed', () =>
    assert.rejects(run({ web: 'hots2' }, '--dry-run', 'up', '-d'), mentioning('web', 'hots2')))

  it('refuses an unsupported key before any change', async () => {
    keys = { deploy: { mode: 'global', replicas: 2 } }
    await assert.rejects(run({ web: 'host2' }, 'up', '-d'), mentioning('deploy.mode', 'deploy.replicas'))
    assert.deepEqual(
      bench.engines.flatMap(({ changes }) => changes),
      [],
    )
  })

  it('copies no file if Compose fails before it changes a container', async () => {
    keys = { volumes: [{ type: 'bind', source: join(process.cwd(), 'conf'), target: '/conf', read_only: true }] }
    await assert.rejects(run({ web: 'host2' }, 'up', '-d', '--dryrun'), { actual: 16 })
    assert.deepEqual(bench.engines[1].changes, [])
  })

  for (const command of ['down -v', 'rm -sf db', 'stop', 'up -d --no-deps --remove-orphans web'])
    it(`refuses "${command}" if two hosts have separate installations`, async () => {
      for (const engine of [bench.engines[0], bench.engines[2]]) engine.create('shop-db-1', composeRequest('db', {}))
      await assert.rejects(run({ db: 'host1', web: 'host1' }, ...command.split(' ')), mentioning('host1', 'host3'))
    })

  it('gives a port to the selected service, although another service of the file has the same port', async () => {
    keys = { ports: [{ target: 80, published: '80' }] }
    assert.match(
      await run({ blue: 'host2', green: 'host2' }, '--dry-run', 'up', '--no-deps', 'green'),
      /^green +host2 /m,
    )
  })

  it('stops a service while another host is down, although COMPOSE_REMOVE_ORPHANS is set', async () => {
    await bench.up('db', { host: 'host2' })
    bench.engines[1].isDown = true
    process.env.COMPOSE_REMOVE_ORPHANS = '1'
    const services = { web: 'host1' }
    await assert.rejects(run(services, 'up', '-d', '--no-deps', 'web'), mentioning('host2'))
    await run(services, 'stop', 'web')
  })

  for (const options of ['--wait', '--detach=false --wait'])
    it(`detaches "up ${options}", so that Ctrl-C stops no container`, async () => {
      await run({ web: 'host2' }, 'up', ...options.split(' '))
      assert.match(readFileSync(join(folder, 'docker.args'), 'utf8'), /compose up --detach --wait$/m)
    })

  it('ends a dry run of up with the plan', async () => {
    assert.match(await run({ web: 'host2' }, 'up', '-d', '--dry-run'), /^web +host2 /m)
  })

  it('lists the services of an unreachable host as unknown after up', async () => {
    await bench.up('db', { host: 'host2' })
    bench.engines[1].isDown = true
    assert.match(await run({ db: 'host2', web: 'host1' }, 'up', '-d', '--no-deps', 'web'), /^db +host2 +unknown$/m)
  })
})
