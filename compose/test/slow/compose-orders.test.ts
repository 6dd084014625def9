/** Real releases of Compose perform rolling updates on the engine doubles, and confirm the requests of `compose-double.ts`. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { dirname, join } from 'node:path'
import { composeDouble } from '../compose-double.ts'
import { portOf } from '../connections.ts'
import { type Compose, RollingBench } from '../rolling-bench.ts'
import { type Services, shop, web } from '../rolling-projects.ts'

const realCompose =
  (program: string): Compose =>
  async ({ project, server }) => {
    const env = { DOCKER_CONFIG: dirname(program), DOCKER_HOST: `tcp://127.0.0.1:${await portOf(server)}` }
    const child = spawn(program, ['--file=-', '--progress=quiet', 'up', '-d'], {
      env,
      stdio: ['pipe', 'ignore', 'inherit'],
      timeout: 90_000,
      killSignal: 'SIGKILL',
    })
    child.stdin.end(JSON.stringify(project))
    return (await once(child, 'exit'))[0]
  }

/** Deploys the versions in turn. @returns for each version the requests about containers, the exit status and the containers */
async function transcriptOf(compose: Compose, versions: Services[], usesSockets: boolean): Promise<string[]> {
  const lines: string[] = []
  const titleOf = (id: string): string => {
    const container = bench.containers.find(({ Id }) => Id === id)
    return `${container?.name.match(/shop-\w+-\d/)}@${container?.variable('VERSION')}`
  }
  const bench: RollingBench = new RollingBench((run) => {
    let latestStart: { writableEnded: boolean } | undefined
    run.server.prependListener('request', ({ method, url = '' }, response) => {
      const path = /\/containers\/([^&]*)/.exec(url)?.[1]
      if (path) lines.push(`${method} ${path.replace(/[0-9a-f]{64}/, titleOf).replace(/[0-9a-f]{12}_/, 'ID_')}`)
      if (!path?.endsWith('/start') || versions[0] === run.project.services) return
      if (latestStart?.writableEnded === false && lines.at(-2)?.endsWith('/start')) lines.push('two starts overlap')
      latestStart = response
    })
    return compose(run)
  })
  bench.usesSockets = usesSockets
  try {
    for (const services of versions) {
      lines.push(`status ${await bench.deploy(services)}`, ...bench.states())
      bench.servingMin = { web: 1 }
    }
  } finally {
    bench.close()
  }
  return lines
}

for (const peer of ['2', 'newest'])
  describe(`Compose ${peer} and its double send the same requests`, () => {
    let real: Compose
    let double: Compose
    before(() => {
      const script = join(import.meta.dirname, '../../../scripts/peer-compose.sh')
      const program = execFileSync(script, [peer], { encoding: 'utf8' }).trim()
      real = realCompose(program)
      // Without micromamba, `newest` is 2.26 as well.
      double = composeDouble(program.includes('/compose-2/') ? '2.26' : '5.5')
    })

    async function compare(versions: Services[], comparable = (lines: string[]): unknown => lines): Promise<void> {
      const expected = await transcriptOf(real, versions, true)
      assert.deepEqual(comparable(await transcriptOf(double, versions, false)), comparable(expected))
    }

    it('for an update, a failed migration, a broken version and its repair', () => {
      const changes = [{}, {}, { migrationStatus: 1 }, { variables: { EXIT_AFTER: '100' } }, {}]
      return compare(changes.map((change, at) => shop(at + 1, { replicas: 1, ...change })))
    })

    it('for two replicas and a dependent with restart: true', () =>
      compare(
        [1, 2].map((version) => shop(version, { restart: true })),
        // Compose handles the replicas concurrently, and 5.5 stops the dependent while it recreates other services.
        (lines) =>
          [/web-1|front/, /web-2|front/, /db|migrate|web/].map((others) => lines.filter((line) => !others.test(line))),
      ))

    it('for a port with the address 0.0.0.0, and for a port without an address', async () => {
      const ports = [
        { target: 5432, published: '5432', host_ip: '0.0.0.0' },
        { target: 6379, published: '6379' },
      ]
      for (const compose of [real, double]) {
        const bench = new RollingBench(compose)
        bench.usesSockets = true
        try {
          assert.equal(await bench.deploy({ web: { ...web(1), ports } }), 0)
          const bindings = bench.containers.find(({ name }) => name === 'shop-web-1')?.hostConfig.PortBindings
          assert.equal(bindings?.['5432/tcp']?.[0]?.HostIp, '0.0.0.0')
          assert.equal(bindings?.['6379/tcp']?.[0]?.HostIp ?? '', '')
        } finally {
          bench.close()
        }
      }
    })

    it('for a higher and a lower replica count', () =>
      compare(
        [1, 2, 1].map((replicas) => ({ web: web(1, {}, replicas) })),
        // Compose 2.26 may remove either replica.
        (lines) => lines.map((line) => line.replace(/web-\d/, 'web')),
      ))
  })
