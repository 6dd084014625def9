/** What real releases of Compose make of the override that `up` prints, in the file that `up` names. Needs no engine. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { assertMentions } from '../../../test/mentions.ts'
import { plan } from '../../deploy/src/cli/commands/plan.ts'
import { overrideFileOf } from '../../deploy/src/cli/sites/override-file.ts'
import { siteOverrideAdvice } from '../../deploy/src/model/sites/site-override.ts'
import { put } from '../file-site.ts'
import { ProjectBench } from '../project-bench.ts'
import { composeReleases, readCommand, useComposeFolder } from './compose-folder.ts'

const file = (services: object): string => JSON.stringify({ name: 'shop', services })
const site = file({ web: { image: 'app', ports: ['80:3000'], labels: ['team=shop'] } })

/** Saves the lines for port 3000 of a service. @returns the advice */
async function followAdvice(line: string, name = 'web'): Promise<string> {
  const local = await readCommand(line)
  const file = overrideFileOf(local)
  const facts = { project: local.project, hosts: [], networks: {}, otherLabels: [] }
  const advice = siteOverrideAdvice({ ...facts, web: { name, port: 3000 }, file })
  writeFileSync(file.path, advice.slice(advice.indexOf('\nservices:')))
  return advice
}

async function assertIsSite(line: string): Promise<void> {
  const { web } = (await readCommand(line)).project.services
  assert.deepEqual(web?.ports ?? [], [])
  assert.deepEqual(web?.expose, ['3000'])
  assert.deepEqual(web?.labels, {
    team: 'shop',
    'traefik.enable': 'true',
    'traefik.http.routers.shop.rule': 'Host(`www.example.com`)',
    'traefik.http.services.shop.loadbalancer.server.port': '3000',
  })
}

for (const release of composeReleases)
  describe(`the override for a first site, with Compose ${release}`, () => {
    useComposeFolder(release)

    for (const [main, override] of Object.entries({
      'compose.yaml': 'compose.override.yaml',
      'docker-compose.yml': 'docker-compose.override.yml',
    }))
      it(`is ${override} beside ${main}`, async () => {
        put('.', { [main]: site })
        assertMentions(await followAdvice('up'), `Save these lines as ${override},`)
        await assertIsSite('up')
      })

    it('goes into the override that Compose reads already, also from a subdirectory', async () => {
      put('.', { 'compose.yaml': site, 'docker-compose.override.yaml': 'services: {}', 'src/file': '' })
      process.chdir('src')
      assertMentions(await followAdvice('up'), 'Merge these lines into ../docker-compose.override.yaml,')
      await assertIsSite('up')
    })

    it('needs another -f in a command with -f, and leaves the default override alone', async () => {
      put('.', { 'prod/shop.yml': site, 'prod/compose.override.yaml': 'services: {}' })
      assertMentions(await followAdvice('-f prod/shop.yml up'), 'prod/compose.site.yaml in one more -f option')
      const line = '-f prod/shop.yml -f prod/compose.site.yaml up'
      await assertIsSite(line)
      assert.equal(overrideFileOf(await readCommand(line)).missingFrom, undefined)
    })

    it('ends the output of plan, also if up would be refused', async () => {
      put('.', { 'compose.yaml': site })
      const bench = new ProjectBench()
      try {
        bench.startTraefik('host1', 'host2', 'host3')
        assert.equal(await bench.runCommand(plan, []), 1)
        assertMentions(bench.log.at(-1) ?? '', 'seems to be web, at port 3000', 'compose.override.yaml')
        put('.', { 'compose.override.yaml': bench.log.at(-1)?.replace(/^.*?^(?=services:)/ms, '') ?? '' })
        assert.equal(await bench.runCommand(plan, []), 0)
        assert.doesNotMatch(bench.log.join('\n'), /Traefik/)
      } finally {
        bench.close()
      }
    })

    it('is added to COMPOSE_FILE', async () => {
      put('.', { 'shop.yml': site, '.env': 'COMPOSE_FILE=shop.yml' })
      assertMentions(await followAdvice('up'), 'compose.site.yaml at the end of COMPOSE_FILE')
      put('.', { '.env': 'COMPOSE_FILE=shop.yml:compose.site.yaml' })
      await assertIsSite('up')
    })

    it('keeps every other published port, in any notation', async () => {
      const kept = [
        '222:22',
        '127.0.0.1:9229:9229',
        '[::1]:53:53/udp',
        '7000-7002:8000-8002',
        '9000-9005:90',
        '1883',
        '127.0.0.1::25',
      ]
      const portsOf = async () => (await readCommand('up')).project.services.web?.ports
      put('.', { 'compose.yaml': file({ web: { image: 'app', ports: kept } }) })
      const expected = await portsOf()
      put('.', {
        'compose.yaml': file({ web: { image: 'app', ports: ['3000:3000', '443:443', '443:443/udp', ...kept] } }),
      })
      await followAdvice('up')
      assert.deepEqual(await portsOf(), expected)
    })

    it("frees Traefik's ports in all services, whatever their names", async () => {
      put('.', { 'compose.yaml': file({ 1: { image: 'app' }, no: { image: 'traefik', ports: ['80:80'] } }) })
      await followAdvice('up', '1')
      const { services } = (await readCommand('up')).project
      assert.equal(services[1]?.labels?.['traefik.enable'], 'true')
      assert.deepEqual(services.no?.ports ?? [], [])
    })
  })
