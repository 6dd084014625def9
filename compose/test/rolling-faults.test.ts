/**
 * Fails each request of a rolling update in turn, to an engine or to the agent. `RollingBench` checks the traffic and the data throughout.
 * At quick effort, each request that changes a container of the project gets at least one kind of fault, and the other requests are sampled.
 */
import assert from 'node:assert/strict'
import { byEffort } from '../../test/effort.ts'
import { type ComposeRelease, composeDouble } from './compose-double.ts'
import { RollingBench } from './rolling-bench.ts'
import { database, plain, type Services, web } from './rolling-projects.ts'

interface Scenario {
  /** The releases cause the same requests to the hosts, unless a service has dependents. */
  release: ComposeRelease
  servicesOf(version: number): Services
  servingMin?: Record<string, number>
  /** Whether version 2 fails. The user then returns to version 1. */
  isBroken?: boolean
  /** Whether each change gets all kinds of fault at quick effort, too. */
  isThorough?: boolean
}

const scenarios: Record<string, Scenario> = {
  'a service with an unchanged dependent': {
    release: '2.26',
    servicesOf: (version) => ({
      web: web(version),
      front: { ...plain(1), depends_on: { web: { condition: 'service_started' } } },
    }),
    servingMin: { web: 1, front: 1 },
  },
  'a service behind Traefik': {
    release: '5.5',
    isThorough: true,
    servicesOf: (version) => ({ web: web(version, { SERVICE_NAME: 'web' }) }),
    servingMin: { web: 1 },
  },
  'two replicas with a fixed port': {
    release: '5.5',
    servicesOf: (version) => ({ web: { ...web(version, {}, 2), ports: [{ target: 80, published: '80' }] } }),
    servingMin: { web: 1 },
  },
  'a broken service without a health check': {
    release: '2.26',
    servicesOf: (version) => ({ web: plain(version, version === 2 ? { EXIT_AFTER: '500' } : {}) }),
    servingMin: { web: 1 },
    isBroken: true,
  },
  'a database': { release: '2.26', isThorough: true, servicesOf: (version) => ({ db: database(version) }) },
  'a broken database': {
    release: '5.5',
    servicesOf: (version) => ({ db: database(version, version === 2 ? { EXIT_AFTER: '100' } : {}) }),
    isBroken: true,
  },
}

/** After `killed`, no further request of the command arrives. */
const faults = ['refused', 'lost', 'killed'] as const
const sampleInterval = byEffort(127, 1)

/** A `change` concerns a container of the project. */
type RequestKind = 'change' | 'write' | 'read'

/** Deploys version 1, then version 2 with the fault, and then the wanted version. @returns the requests of the second command */
async function updateWithFault(
  { release, servicesOf, servingMin = {}, isBroken = false }: Scenario,
  fault?: (typeof faults)[number],
  position = Infinity,
): Promise<RequestKind[]> {
  const bench = new RollingBench(composeDouble(release))
  const requests: RequestKind[] = []
  let story = 'without a fault'
  try {
    assert.equal(await bench.deploy(servicesOf(1)), 0)
    bench.servingMin = servingMin
    bench.intercept((request) => {
      // Later pings follow the system's clock, and would shift the positions.
      if (request === 'GET /_ping' && requests.length >= bench.engines.length) return undefined
      const container = bench.containers.find(({ Id }) => request.includes(Id))
      const isOfProject = container !== undefined || request.includes('create?name=shop')
      const at = requests.push(request.startsWith('GET') ? 'read' : isOfProject ? 'change' : 'write') - 1
      if (at === position)
        story = `${fault} at request ${at}, ${container ? request.replace(container.Id, container.name) : request}`
      if (fault === 'killed') return at >= position ? 'unreachable' : undefined
      return at === position ? fault : undefined
    })
    const status = await bench.deploy(servicesOf(2))
    story += `\n${bench.report()}\n`
    if (fault) assert.ok(requests.length > position, 'the command ended before the fault')
    else assert.equal(status, isBroken ? 1 : 0)
    if (status === 0) assertDeployed(bench, servicesOf(2))
    bench.intercept(() => undefined)
    const wanted = servicesOf(isBroken ? 1 : 2)
    // The manual's limit: only the successor records that the predecessor had `restart: always`.
    const hasLostPolicy =
      isBroken &&
      bench.states().join() === 'db-1.rollcall-stopping v1 exited' &&
      bench.containers[0]?.hostConfig.RestartPolicy?.Name === 'unless-stopped'
    assert.equal(await bench.deploy(wanted), 0, bench.report())
    assertDeployed(bench, hasLostPolicy ? { db: { ...database(1), restart: 'unless-stopped' } } : wanted)
  } catch (error) {
    assert.fail(`${story}: ${(error as Error).stack}`)
  } finally {
    bench.close()
  }
  return requests
}

function assertDeployed(bench: RollingBench, services: Services): void {
  const states = Object.entries(services).flatMap(([name, { deploy, environment }]) =>
    Array.from({ length: deploy?.replicas ?? 1 }, (_, at) => `${name}-${at + 1} v${environment.VERSION} ready`),
  )
  assert.deepEqual(bench.states(), states.sort())
  for (const { Labels, hostConfig } of bench.containers)
    assert.equal(hostConfig.RestartPolicy?.Name, services[Labels['com.docker.compose.service']!]?.restart ?? 'no')
}

describe('a rolling update keeps its promises, and the next command completes the deployment,', () => {
  for (const [index, [title, scenario]] of Object.entries(scenarios).entries())
    describe(`for ${title},`, () => {
      let requests: RequestKind[]
      before(async () => {
        requests = await updateWithFault(scenario)
      })

      for (const [offset, fault] of faults.entries())
        it(`with the fault "${fault}" at any request`, async () => {
          const changeInterval = byEffort(scenario.isThorough ? 1 : faults.length, 1)
          let changes = offset
          for (const [position, kind] of requests.entries()) {
            // A kill before a read leaves the same state as a kill before the next write.
            if (kind === 'read' && fault === 'killed') continue
            const sample = position + 7 * index + 30 * offset
            const isChosen = kind === 'change' ? changes++ % changeInterval === 0 : sample % sampleInterval === 0
            if (isChosen) await updateWithFault(scenario, fault, position)
          }
        })
    })
})
