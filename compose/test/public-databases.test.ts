/** What `plan`, `up` and `status` say about a database that the internet may reach. No test connects to the hosts' addresses. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { status } from '../deploy/src/cli/commands/status.ts'
import { pendingSteps } from '../deploy/src/operations/projects/pending-work.ts'
import { ProjectBench } from './project-bench.ts'
import { type ProjectFile, resolvedProject, type ServiceEntry } from './project-file.ts'

const postgres = (port: { host_ip?: string; published?: string } = {}, host = 'host1'): ServiceEntry => ({
  host,
  keys: { ports: [{ target: 5432, published: '5432', ...port }] },
})

describe('a published database', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
    bench.addresses = { host1: '203.0.113.10' }
  })
  afterEach(() => bench.close())

  const warningsIn = (output: string): string[] => output.match(/^Warning: .*database port.*/gm) ?? []

  async function plannedWarnings(file: ProjectFile): Promise<string[]> {
    const { directory } = bench
    const local = { project: resolvedProject('shop', directory, file), directory, services: Object.keys(file) }
    await bench.run(async (cluster, open) => {
      for (const warning of (await previewProject(open(cluster), local as never)).warnings)
        cluster.log(`Warning: ${warning}`)
      return 0
    })
    return warningsIn(bench.log.join('\n'))
  }

  it('is named by plan and by each up, until the user follows the advice', async () => {
    const warnings = await plannedWarnings({ db: postgres() })
    matchSnapshot(warnings)
    assert.deepEqual(warningsIn(await bench.apply({ db: postgres() })), warnings)
    assert.deepEqual(warningsIn(await bench.apply({ db: postgres() })), warnings)
    assert.deepEqual(pendingSteps(bench.pending!), [])
    assert.deepEqual(warningsIn(await bench.apply({ db: postgres({ host_ip: '127.0.0.1' }) })), [])
  })

  it('is harmless in a scheduled job, whose runs publish no ports', async () => {
    assert.deepEqual(await plannedWarnings({ dump: { ...postgres(), labels: { 'rollcall.schedule': '@daily' } } }), [])
  })

  it('is named by an up that fails for another service', async () => {
    bench.engines[1].failing = /\/start$/
    assert.equal(warningsIn(await bench.apply({ db: postgres(), web: { host: 'host2' } }, 1)).length, 1)
  })

  it('is harmless on a private host, unless the port follows the service to a public host', async () => {
    const db = postgres({}, 'host2')
    assert.deepEqual(await plannedWarnings({ db }), [])
    const following = { ...db, labels: { 'rollcall.publish': '5432' } }
    matchSnapshot(await plannedWarnings({ db: following }))
    bench.addresses = {}
    assert.deepEqual(await plannedWarnings({ db: following }), [])
  })

  it("is public at the host's address in the cluster, also if the user connects through a VPN", async () => {
    bench.addresses = { host1: '100.64.0.1' }
    const members = bench.agent.node.api.members('lan')
    bench.agent.node.api.members = () =>
      members.map((member) => ({ ...member, address: { ...member.address, host: '203.0.113.10' } }))
    assertMentions(await plannedWarnings({ db: postgres() }), 'db on host1')
  })

  it("is named with a port that Docker chooses, and in the host's network", async () => {
    const cache = { image: 'redis:7', host: 'host1', keys: { network_mode: 'host' } }
    matchSnapshot(await plannedWarnings({ db: postgres({ published: '' }), cache }))
  })

  describe('in status', () => {
    const agentWarning = (ID: string, Title: string) => ({
      ID,
      Title,
      Detail: 'The advice of the agent.',
      Next: { Command: 'docker ps', Node: '' },
    })
    const unsecured = agentWarning('public-cluster', 'The cluster is unsecured')
    const foreign = agentWarning('public-database/hosts/host2/cache:6379', 'cache on host2 is public')
    const own = agentWarning('public-database/hosts/host1/shop-db-1:5432', 'shop-db-1 on host1 is public')

    beforeEach(async () => {
      await bench.apply({ db: postgres() })
      const port = { PrivatePort: 5432, PublicPort: 5432, Type: 'tcp' }
      bench.find('db')!.container.Ports = ['0.0.0.0', '::'].map((IP) => ({ ...port, IP }))
    })

    async function shown(Warnings: object[] | undefined, ...args: string[]): Promise<string> {
      const Containers = [
        { Name: 'shop-db-1', Host: 'host1', State: 'running', Image: 'app', Ports: ['5432->5432/tcp'] },
      ]
      const Services = [{ Name: 'db', Ready: 1, Containers }]
      Object.assign(bench.agent.client.operator, {
        status: async () => ({ Headline: 'All is well', Problems: [], Warnings }),
        projects: async () => ({ value: [{ Name: 'shop', Summary: 'running', Hosts: [], Services }] }),
      })
      assert.equal(await bench.run((cluster, open) => status(cluster, args, open(cluster))), 0)
      return bench.log.join('\n')
    }
    const idsIn = (json: string): string[] | undefined => JSON.parse(json).Warnings?.map(({ ID }: { ID: string }) => ID)

    it("appears once, beside the agent's other warnings", async () => {
      matchSnapshot(await shown([unsecured, own, foreign]))
      assert.deepEqual(idsIn(await shown([unsecured, own, foreign], '--format', 'json')), [
        unsecured.ID,
        foreign.ID,
        own.ID,
      ])
    })

    it("appears although the agent does not know the host's public address", async () => {
      assert.deepEqual(idsIn(await shown(undefined, '--format', 'json')), [own.ID])
      bench.addresses = {}
      assert.equal(idsIn(await shown(undefined, '--format', 'json')), undefined)
    })

    it("appears for its project, without other containers, also if the host's Docker does not answer", async () => {
      bench.engines[0].isDown = true
      assert.deepEqual(idsIn(await shown([own, foreign], '--format', 'json', 'shop')), [own.ID])
    })

    it('costs no request to a host without a database', async () => {
      const asked: string[] = []
      for (const engine of bench.engines) engine.intercept = () => void asked.push(engine.name)
      await shown(undefined)
      assert.deepEqual(asked, ['host1'])
    })
  })
})
