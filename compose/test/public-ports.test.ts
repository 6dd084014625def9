/** The ports that strangers may reach only with the user's consent. No test connects to the hosts' addresses. */
import assert from 'node:assert/strict'
import { type PortOwner, parsePorts, withPortOwners } from 'registrator/following-ports'
import { networksMeta } from 'registry/spanning-networks'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { status } from '../deploy/src/cli/commands/status.ts'
import { ProjectBench } from './project-bench.ts'
import { type ProjectFile, resolvedProject, type ServiceEntry } from './project-file.ts'

const postgres = (port: { host_ip?: string; published?: string } = {}, host = 'host1'): ServiceEntry => ({
  host,
  keys: { ports: [{ target: 5432, published: '5432', ...port }] },
})
const mail = (labels: Record<string, string> = {}): ServiceEntry => ({
  labels: { 'rollcall.publish': '25, 993', ...labels },
  keys: { ports: [25, 993].map((target) => ({ target, published: `${target}` })) },
})
const publicAddress = '203.0.113.10'

describe('a port on a public address', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
    bench.addresses = { host1: publicAddress }
  })
  afterEach(() => bench.close())

  async function refusalsOf(file: ProjectFile): Promise<string[]> {
    const { directory, settings } = bench
    const project = { ...resolvedProject('shop', directory, file), 'x-rollcall': settings }
    let errors: string[] = []
    await bench.run(async (cluster, open) => {
      errors = (await previewProject(open(cluster), { project, directory, services: Object.keys(file) } as never))
        .errors
      return 0
    })
    return errors
  }

  /** Deploys a file that today's `up` would refuse. */
  async function applyUnguarded(file: ProjectFile): Promise<void> {
    const { addresses } = bench
    bench.addresses = {}
    await bench.apply(file)
    bench.addresses = addresses
  }

  async function announce(Node: string, owners: PortOwner[] = []): Promise<void> {
    const lists = { nameservers: [], ranges: [], projects: [], parts: [], routed: [], claims: [], forwarded: [] }
    const Meta = withPortOwners(networksMeta({ ...lists, mtu: 1420, forwardsPorts: true }), owners)
    const Service = { ID: 'rollcall-network-0', Service: 'rollcall-network', Meta }
    await bench.agent.json('/v1/catalog/register', 'PUT', JSON.stringify({ Node, Address: '10.0.0.1', Service }))
  }

  const boundAddress = (): string =>
    bench.find('db')?.container.hostConfig.PortBindings?.['5432/tcp']?.[0]?.HostIp ?? ''

  describe('of a database', () => {
    it('is refused before any change, until the file names an address', async () => {
      const refusals = await refusalsOf({ db: postgres() })
      matchSnapshot(refusals)
      assertMentions(await bench.apply({ web: {}, db: postgres() }, 1), refusals.join('\n'))
      assert.equal(bench.stateOf('web'), 'missing')
      await bench.apply({ db: postgres({ host_ip: '127.0.0.1' }) })
      await bench.apply({ db: postgres() }, 1)
      await bench.apply({ db: postgres({ host_ip: '0.0.0.0' }) })
      assert.equal(boundAddress(), '0.0.0.0')
    })

    it('is refused in a request without a plan', async () => {
      bench.file = { db: postgres() }
      assertMentions(await bench.expect('compose run db', 1), '-p', '0.0.0.0:5432:5432')
    })

    it("is refused if Docker chooses the port, and in the host's network until the label lists the port", async () => {
      const cache = { image: 'redis:7', host: 'host1', keys: { network_mode: 'host' } }
      matchSnapshot(await refusalsOf({ db: postgres({ published: '' }), cache }))
      assert.deepEqual(await refusalsOf({ cache: { ...cache, labels: { 'rollcall.public': '6379' } } }), [])
    })

    it('is refused for `docker run -P`', async () => {
      await bench.apply({ web: { host: 'host1' } })
      const request = {
        Image: 'app:1',
        Labels: { 'rollcall.host': 'host1' },
        ExposedPorts: { '5432/tcp': {} },
        HostConfig: { PublishAllPorts: true },
      }
      const creation = bench.command((client) => client.call('POST', '/containers/create?name=db', request))
      await assert.rejects(creation, /database port 5432/)
    })

    it("is refused in the host's network if the command names localhost besides all addresses", async () => {
      const command = [
        'etcd',
        '--listen-client-urls=http://0.0.0.0:2379',
        '--advertise-client-urls=http://localhost:2379',
      ]
      assertMentions(
        await refusalsOf({ etcd: { image: 'etcd:3', host: 'host1', keys: { network_mode: 'host', command } } }),
        2379,
      )
    })

    it('is harmless in a scheduled job, whose runs publish no ports', async () => {
      assert.deepEqual(await refusalsOf({ dump: { ...postgres(), labels: { 'rollcall.schedule': '@daily' } } }), [])
    })

    it('is refused for a private host only if the port can also answer on a public host', async () => {
      const db = postgres({}, 'host2')
      await bench.apply({ db })
      matchSnapshot(await refusalsOf({ db: { ...db, labels: { 'rollcall.publish': '5432' } } }))
      const replicas = { ...db, host: 'host1,host2', keys: { ...db.keys, scale: 2 } }
      assertMentions(await refusalsOf({ db: replicas }), 'address of host1.')
      bench.settings = { failover: true }
      assertMentions(await refusalsOf({ db: { ...db, host: 'host1,host2' } }), 'host1, after a takeover')
      assert.deepEqual(await refusalsOf({ db: { ...db, host: 'host2,host3' } }), [])
    })

    it("is refused at the host's address in the cluster, also if the user connects through a VPN", async () => {
      bench.addresses = { host1: '100.64.0.1' }
      const members = bench.agent.node.api.members('lan')
      bench.agent.node.api.members = () =>
        members.map((member) => ({ ...member, address: { ...member.address, host: publicAddress } }))
      assertMentions(await refusalsOf({ db: postgres() }), 'address of host1')
    })

    it('keeps deploying if its container has the port, also while that container is stopped', async () => {
      await applyUnguarded({ db: postgres() })
      await bench.apply({ db: { ...postgres(), image: 'app:2' } })
      await bench.expect('compose stop')
      await bench.apply({ db: postgres() })
      await bench.apply({ db: postgres({ published: '15432' }) }, 1)
    })
  })

  describe('of a site', () => {
    const labels = { 'traefik.enable': 'true', 'traefik.http.services.web.loadbalancer.server.port': '80' }
    const ports = [
      { target: 80, published: '8080' },
      { target: 22, published: '222' },
    ]
    const web: ServiceEntry = { host: 'host1', network: 'default', labels, keys: { ports } }

    it('is refused only if Traefik reaches the container privately', async () => {
      assert.deepEqual(await refusalsOf({ web }), [])
      for (const host of ['host1', 'host2', 'host3']) await announce(host)
      assert.deepEqual(await refusalsOf({ web }), [])
      bench.startTraefik('host2')
      matchSnapshot(await refusalsOf({ web }))
      assert.deepEqual(await refusalsOf({ web: { ...web, labels: { ...labels, SERVICE_IP: publicAddress } } }), [])
      assert.deepEqual(await refusalsOf({ web: { ...web, keys: { ports: ports.slice(1) } } }), [])
    })

    it("is refused when a service with that port gets Traefik's labels", async () => {
      await bench.apply({ web: { host: 'host1', keys: { ports } } })
      for (const host of ['host1', 'host2', 'host3']) await announce(host)
      bench.startTraefik('host2')
      assertMentions(await refusalsOf({ web }), "site's port 8080")
    })
  })

  describe('of a mail server', () => {
    it('follows its service only with the label, also between private hosts', async () => {
      bench.addresses = {}
      matchSnapshot(await refusalsOf({ mail: mail() }))
      await bench.apply({ mail: mail({ 'rollcall.public': '25' }) })
      await bench.apply({ mail: mail() })
    })

    it('is not new if a lost host has announced the port', async () => {
      const { ports } = parsePorts('25')
      await announce('host3', [{ name: 'shop-mail-1', project: 'shop', generation: 0, state: 'ready', ports }])
      assert.deepEqual(await refusalsOf({ mail: mail() }), [])
    })
  })

  describe('in an emergency', () => {
    it('is withheld by a rollback, and refused by the next up', async () => {
      await applyUnguarded({ db: postgres() })
      await bench.apply({ db: postgres({ host_ip: '127.0.0.1' }) })
      matchSnapshot((await bench.expect('rollback --yes shop')).match(/^Warning: .*/gm))
      assert.equal(bench.stateOf('db'), 'app:1 running')
      assert.equal(boundAddress(), '127.0.0.1')
      await bench.apply({ db: postgres() }, 1)
      await bench.apply({ db: postgres({ host_ip: '0.0.0.0' }) })
      assert.equal(boundAddress(), '0.0.0.0')
    })

    it('is kept by a rollback if the port is public already', async () => {
      await applyUnguarded({ db: postgres() })
      await bench.apply({ db: { ...postgres(), image: 'app:2' } })
      await bench.expect('rollback --yes shop')
      assert.equal(bench.stateOf('db'), 'app:1 running')
      assert.equal(boundAddress(), '')
    })

    it('stops following its service in a rollback, and stays published on its host', async () => {
      await bench.apply({ mail: mail({ 'rollcall.public': '25' }) })
      await bench.apply({ mail: mail() })
      await bench.apply({ mail: mail({ 'rollcall.publish': '993' }) })
      await bench.expect('rollback --yes shop')
      const { Labels, hostConfig } = bench.find('mail')!.container
      assert.equal(Labels['rollcall.publish'], '993/tcp')
      assert.ok(!hostConfig.PortBindings?.['25/tcp']?.[0]?.HostIp)
    })

    it("starts beside the agent's port 53 if a rollback withholds that port", async () => {
      const keys = { ports: [{ target: 53, published: '53', protocol: 'udp' }] }
      const labels = { 'rollcall.publish': '53/udp' }
      await bench.apply({ dns: { keys, labels: { ...labels, 'rollcall.public': '53/udp' } } })
      await bench.apply({ dns: { keys, labels } })
      await bench.apply({ dns: {} })
      await bench.expect('rollback --yes shop')
      const { Labels, hostConfig } = bench.find('dns')!.container
      assert.equal(Labels['rollcall.publish'], '')
      assert.equal(hostConfig.PortBindings?.['53/udp']?.[0]?.HostIp, '127.0.210.53')
    })

    it('is kept by a move between public hosts, and withheld by a move from a private host', async () => {
      await applyUnguarded({ db: { keys: postgres().keys! } })
      bench.addresses = { host1: publicAddress, host2: '203.0.113.11' }
      await bench.expect('move --yes shop db host2')
      assert.equal(boundAddress(), '')
      await bench.expect('move --yes shop db host3')
      assertMentions(await bench.expect('move --yes shop db host1'), '127.0.0.1 of host1')
      assert.equal(boundAddress(), '127.0.0.1')
    })

    for (const [host_ip, expected] of [
      ['', '127.0.0.1'],
      ['0.0.0.0', '0.0.0.0'],
    ] as const)
      it(`gets the address ${expected} in a restore on another host, if the file has "${host_ip}"`, async () => {
        bench.addresses = { host1: publicAddress, host2: '203.0.113.11', host3: '203.0.113.12' }
        await applyUnguarded({ db: { keys: postgres({ host_ip }).keys!, volumes: ['rows:/rows'], backup: '1h' } })
        bench.writeFile('db', '/rows/file', 'saved')
        await bench.expect('backup now shop')
        bench.cutPower('host1')
        await bench.expect('restore --yes shop')
        assert.equal(bench.readFile('db', '/rows/file'), 'saved')
        assert.equal(boundAddress(), expected)
      })
  })

  describe('in status', () => {
    const id = 'public-database/hosts/host1/shop-db-1:5432'

    async function deploy(port: { host_ip?: string } = {}): Promise<void> {
      await applyUnguarded({ db: postgres(port) })
      const listed = { PrivatePort: 5432, PublicPort: 5432, Type: 'tcp' }
      bench.find('db')!.container.Ports = ['0.0.0.0', '::'].map((IP) => ({ ...listed, IP }))
    }

    /** @param Problems those of the agent */
    async function shown(exitStatus: number, Problems: object[], ...args: string[]): Promise<string> {
      const Containers = [
        { Name: 'shop-db-1', Host: 'host1', State: 'running', Image: 'app', Ports: ['5432->5432/tcp'] },
      ]
      const Services = [{ Name: 'db', Ready: 1, Containers }]
      Object.assign(bench.agent.client.operator, {
        status: async () => ({ Headline: 'All is well', Problems }),
        projects: async () => ({ value: [{ Name: 'shop', Summary: 'running', Hosts: [], Services, Problems }] }),
      })
      assert.equal(await bench.run((cluster, open) => status(cluster, args, open(cluster))), exitStatus)
      return bench.log.join('\n')
    }
    const idsIn = (json: string): string[] => JSON.parse(json).Problems.map(({ ID }: { ID: string }) => ID)

    it("is a problem although the agent does not know the host's public address", async () => {
      await deploy()
      matchSnapshot(await shown(3, []))
      assert.deepEqual(idsIn(await shown(3, [], '--format', 'json', 'shop')), [id])
      bench.addresses = {}
      await shown(0, [])
    })

    it("is a problem for a site only if Rollcall's Traefik runs", async () => {
      await applyUnguarded({
        db: { host: 'host1', network: 'default', keys: { ports: [{ target: 80, published: '8080' }] } },
      })
      const { container } = bench.find('db')!
      container.Ports = [{ PrivatePort: 80, PublicPort: 8080, Type: 'tcp' }]
      Object.assign(container.Labels, { 'traefik.enable': 'true', 'rollcall.dns': '' })
      const engine = bench.engineOf('host1').engine(false)
      await engine.call('POST', '/networks/create', { Name: 'rollcall' })
      container.NetworkSettings.Networks.rollcall = {}
      await shown(0, [])
      const entry = { Node: 'host2', Address: '10.0.0.2', Service: { Service: 'rollcall-entry' } }
      await bench.agent.json('/v1/catalog/register', 'PUT', JSON.stringify(entry))
      assertMentions(await shown(3, []), "site's port 8080")
    })

    it('is no problem with consent', async () => {
      await deploy({ host_ip: '0.0.0.0' })
      await shown(0, [])
    })

    it("appears once, also if the host's Docker does not answer", async () => {
      await deploy()
      const reported = [{ ID: id, Next: { Command: 'docker ps', Node: 'host1' } }]
      assert.deepEqual(idsIn(await shown(3, reported, '--format', 'json')), [id])
      bench.engines[0].isDown = true
      assert.deepEqual(idsIn(await shown(3, reported, '--format', 'json')), [id])
    })

    it('costs no request to a host without a published port', async () => {
      await deploy()
      const asked = new Set<string>()
      for (const engine of bench.engines) engine.intercept = () => void asked.add(engine.name)
      await shown(3, [])
      assert.deepEqual([...asked], ['host1'])
    })
  })
})
