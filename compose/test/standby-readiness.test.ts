/** A standby keeps checking that it could start the containers of its plan. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dirname } from 'node:path'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import type { ContainerDouble } from './container-double.ts'
import { site, UnitBench } from './unit-bench.ts'

const certificates = '/etc/certificates'
const deployedFiles = '/var/lib/rollcall-projects/shop/files'
const ports = [{ target: 80, published: '8466' }]

describe('the checks of a standby', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  function write(host: string, path: string, content = 'content'): void {
    fs.mkdirSync(dirname(bench.rootOf(host) + path), { recursive: true })
    fs.writeFileSync(bench.rootOf(host) + path, content)
  }
  const remove = (host: string, path: string): void => fs.rmSync(bench.rootOf(host) + path, { recursive: true })

  async function protectWithCertificates(): Promise<void> {
    for (const { name } of bench.engines) write(name, `${certificates}/site.pem`)
    await bench.protect(site({ web: { volumes: ['uploads:/uploads', `${certificates}:/certificates:ro`] } }))
  }

  async function reasonOfDisarming(unit = dataUnit): Promise<string> {
    assert.ok((await bench.untilRoles('host1 host2 unarmed', unit)) <= 40)
    return (await bench.ownership(unit)).reason
  }

  async function assertStaysArmed(roles = 'host1 host2 armed'): Promise<void> {
    for (let seconds = 0; seconds < 40; seconds++) {
      await bench.pass(1)
      assert.equal(await bench.roles(), roles, (await bench.ownership(dataUnit)).reason)
    }
  }

  function publish(name: string, port: Partial<ContainerDouble['Ports'][number]> = {}): ContainerDouble {
    const engine = bench.engineOf('host2')
    const container = engine.create(name, { Image: 'other', Labels: {}, HostConfig: {} })
    container.Ports = [{ PrivatePort: 80, PublicPort: 8466, Type: 'tcp', ...port }]
    engine.start(container)
    return container
  }

  /** @param sockets the local address and the state of each, as the kernel prints them */
  function listSockets(...sockets: [address: string, state: string][]): void {
    const lines = sockets.map(([address, state], at) => `   ${at}: ${address} 00000000:0000 ${state} 00000000:00000000`)
    write('host2', '/proc/1/net/tcp', ['  sl  local_address rem_address   st tx_queue', ...lines, ''].join('\n'))
  }

  it('disarm it while a read-only path of the host is missing', async () => {
    await protectWithCertificates()
    remove('host2', certificates)
    matchSnapshot(await reasonOfDisarming())
    write('host2', `${certificates}/site.pem`)
    assert.ok((await bench.untilRoles('host1 host2 armed')) <= 10)
  })

  it('disarm it if a path has lost its content, until `protect` finds that path empty on the owner too', async () => {
    await protectWithCertificates()
    for (const { name } of bench.engines) remove(name, `${certificates}/site.pem`)
    matchSnapshot(await reasonOfDisarming())
    await bench.expect('protect shop')
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    await assertStaysArmed()
  })

  it('notice a missing path under a plan that does not list its paths', async () => {
    await protectWithCertificates()
    const files = bench.contextOf('host2').failoverFiles
    const plan = (await files.plan(`shop.${dataUnit}`)) ?? assert.fail('no plan')
    await files.savePlan(`shop.${dataUnit}`, { ...plan, readOnlyPaths: undefined } as never)
    await bench.startProcess('host2')
    remove('host2', `${certificates}/site.pem`)
    await bench.pass(5)
    await assertStaysArmed()
    remove('host2', certificates)
    assertMentions(await reasonOfDisarming(), certificates, 'missing')
  })

  it('notice that deployed files of a service with labels are gone, and `protect` copies them again', async () => {
    write('laptop', '/config/site.conf')
    bench.settings = undefined
    await bench.apply({ front: { labels: { 'rollcall.failover': 'true' }, volumes: ['./config:/config:ro'] } })
    await bench.untilRoles('host1 host2 armed', 'front')
    remove('host2', `${deployedFiles}/config/site.conf`)
    matchSnapshot(await reasonOfDisarming('front'))
    await bench.expect('protect shop')
    await bench.untilRoles('host1 host2 armed', 'front')
    assert.ok(fs.existsSync(`${bench.rootOf('host2')}${deployedFiles}/config/site.conf`))
  })

  it('expect no path that a takeover restores, also on the former owner', async () => {
    write('laptop', '/media/public/logo')
    write('laptop', '/config/site.conf')
    const web = { volumes: ['uploads:/uploads', './media:/media', './config:/config:ro'] }
    await bench.protect(site({ web, worker: { volumes: ['uploads:/files', './media/public:/public:ro'] } }))
    await bench.during(bench.expect('failover --yes shop'))
    await bench.advance(60_000)
    await bench.untilRoles('host2 host1 armed')
    await assertStaysArmed('host2 host1 armed')
  })

  it('restore the tag that a prune has taken from an image, also right before a takeover', async () => {
    await bench.protect()
    const image = bench.engineOf('host2').images!.find(bench.find('db')!.container.ImageID)!
    image.RepoTags = []
    await assertStaysArmed('host1 host2 armed')
    image.RepoTags = []
    await bench.during(bench.expect('failover --yes shop'))
    assert.equal(bench.find('db')?.host, 'host2')
  })

  it('restore the tag that a prune has taken from the image of the former owner', async () => {
    await bench.protect()
    bench.engineOf('host1').images!.find(bench.find('db')!.container.ImageID)!.RepoTags = ['db:1']
    await bench.during(bench.expect('failover --yes shop'))
    await bench.advance(60_000)
    await bench.untilRoles('host2 host1 armed')
  })

  it('notice that an image is gone, without its placeholders', async () => {
    await bench.protect()
    const engine = bench.engineOf('host2')
    engine.containers = engine.containers.filter(({ name }) => !name.includes('standby'))
    engine.images!.prune()
    matchSnapshot(await reasonOfDisarming())
    await bench.expect('protect shop')
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
  })

  it('disarm it while another container has a published port', async () => {
    await bench.protect(site({ web: { keys: { ports } } }))
    const container = publish('intruder')
    matchSnapshot(await reasonOfDisarming())
    container.Ports = []
    await bench.untilRoles('host1 host2 armed')
  })

  it('disarm it while a process of the host listens on a published port', async () => {
    await bench.protect(site({ web: { keys: { ports } } }))
    listSockets(['00000000:0016', '0A'], ['0100007F:2112', '0A'])
    matchSnapshot(await reasonOfDisarming())
  })

  it('ignore other protocols, other addresses, connections, and the old containers of the unit', async () => {
    const local = [{ target: 81, published: '8467', host_ip: '127.0.0.2' }]
    await bench.protect(site({ web: { keys: { ports: [...ports, ...local] } } }))
    publish('datagrams', { Type: 'udp' })
    publish('old').Labels = bench.find('web')!.container.Labels
    listSockets(['00000000:2112', '0A'], ['0100007F:2113', '0A'], ['0200007F:2113', '01'])
    await assertStaysArmed()
  })

  it('ignore the port of a container that a takeover leaves stopped', async () => {
    await bench.protect(site({ worker: { keys: { ports } } }))
    bench.find('worker')!.container.exit(0)
    await bench.pass(10)
    publish('intruder')
    await assertStaysArmed()
  })

  it('ask for each image twice a minute', async () => {
    await bench.protect()
    const requests: string[] = []
    bench.engineOf('host2').intercept = (request) => void requests.push(request)
    await bench.pass(60)
    const inspections = requests.filter((each) => each.startsWith('GET /images/'))
    assert.equal(inspections.length, 2 * new Set(inspections).size)
    assert.notEqual(inspections.length, 0)
  })
})
