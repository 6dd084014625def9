/** What real releases of Compose make of the lines that a refused public port comes with. No test connects to the hosts' addresses. */
import assert from 'node:assert/strict'
import { networksMeta } from 'registry/spanning-networks'
import { plan } from '../../deploy/src/cli/commands/plan.ts'
import { put } from '../file-site.ts'
import { ProjectBench } from '../project-bench.ts'
import { composeReleases, readCommand, useComposeFolder } from './compose-folder.ts'

const services: Record<string, string[]> = {
  'a database with other ports': [
    'image: app',
    'ports: ["5432:5432", "6379", "127.0.0.1:9187:9187", "7000-7002:7000-7002/udp"]',
  ],
  'a following database': ['image: app', 'ports: ["5432:5432"]', 'labels: [rollcall.publish=5432]'],
  "a database in the host's network": ['image: redis', 'network_mode: host'],
  'a site': ['image: app', 'ports: ["8080:80", "2222:2222"]', 'labels: [traefik.enable=true]'],
  'a DNS server': ['image: app', 'ports: ["53:53", "53:53/udp"]', 'labels: { rollcall.publish: "53, 53/udp" }'],
}

const fileOf = (keys: readonly string[]): string =>
  `name: shop\nservices:\n  db:\n${keys.map((key) => `    ${key}\n`).join('')}`

/** The keys below each intention. */
const remediesIn = (output: string): string[][] =>
  (output.match(/(^ {4}\S.*\n?)+/gm) ?? []).map((block) => block.trim().split(/\n +/))

for (const release of composeReleases)
  describe(`the advice about a public port, with Compose ${release}`, () => {
    useComposeFolder(release)
    let bench: ProjectBench
    beforeEach(async () => {
      bench = new ProjectBench()
      bench.addresses = { host1: '203.0.113.10', host2: '203.0.113.11', host3: '203.0.113.12' }
      bench.startTraefik('host1')
      const lists = { nameservers: [], ranges: [], projects: [], parts: [], routed: [], claims: [], forwarded: [] }
      const Meta = networksMeta({ ...lists, mtu: 1420, forwardsPorts: true })
      const Service = { ID: 'rollcall-network-0', Service: 'rollcall-network', Meta }
      for (const Node of Object.keys(bench.addresses))
        await bench.agent.json('/v1/catalog/register', 'PUT', JSON.stringify({ Node, Address: '10.0.0.1', Service }))
    })
    afterEach(() => bench.close())

    for (const [title, keys] of Object.entries(services))
      it(`gets ${title} accepted, in an override file`, async () => {
        put('.', { 'compose.yaml': fileOf(keys) })
        assert.equal(await bench.runCommand(plan, []), 1)
        const remedies = remediesIn(bench.log.join('\n'))
        assert.ok(remedies.length >= 2, bench.log.join('\n'))
        for (const remedy of remedies) {
          put('.', { 'compose.override.yaml': fileOf(remedy) })
          assert.equal(await bench.runCommand(plan, []), 0, `${remedy}\n${bench.log.join('\n')}`)
        }
      })

    it('also works in the only file', async () => {
      const addressesOf = async (ports: string): Promise<(string | undefined)[]> => {
        put('.', { 'compose.yaml': fileOf(['image: app', ports]) })
        return (await readCommand('up')).project.services.db?.ports?.map(({ host_ip }) => host_ip) ?? []
      }
      assert.deepEqual(await addressesOf('ports: !override ["0.0.0.0:5432:5432", "6379:6379"]'), ['0.0.0.0', undefined])
      assert.deepEqual(await addressesOf('ports: !reset []'), [])
    })
  })
