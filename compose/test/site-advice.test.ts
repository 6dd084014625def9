/** When `up` and `plan` advise on a project's sites. The tests in `model/sites` have the wording. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { performCommand } from './compose-commands.ts'
import { ProjectBench } from './project-bench.ts'
import { type ProjectFile, resolvedProject, type ServiceEntry } from './project-file.ts'

const advice = /has no site/
const siteLabels = { 'traefik.enable': 'true', 'traefik.http.routers.git.rule': 'Host(`git.example.com`)' }
const portLabel = 'traefik.http.services.git.loadbalancer.server.port'

/** Only the image names the ports, 22 and 3000. */
const gitea: ServiceEntry = { image: 'gitea:1', keys: { network_mode: 'bridge' } }
const onPort80: ServiceEntry = { keys: { network_mode: 'bridge', ports: [{ published: '80', target: 8000 }] } }

describe('the advice on sites', function () {
  this.timeout(60_000)
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  async function preview(file: ProjectFile) {
    const project = resolvedProject('shop', bench.directory, file)
    const local = { project, directory: bench.directory, services: Object.keys(file) }
    let result: Awaited<ReturnType<typeof previewProject>> | undefined
    await bench.run(async (cluster, open) => {
      result = await previewProject(open(cluster), { ...local, isRolling: false, removesOrphans: false })
      return 0
    })
    return result!
  }

  it('is not given without Traefik', async () => {
    assert.doesNotMatch(await bench.apply({ git: gitea }), /Traefik/)
    assert.equal((await preview({ git: gitea })).siteAdvice, undefined)
  })

  it('ends the first up, with the port of the image that up has pulled', async () => {
    bench.startTraefik('host1')
    const output = await bench.apply({ db: { image: 'db:1' }, git: gitea })
    assertMentions(output, 'seems to be git, at port 3000', 'compose.override.yaml')
    assert.match(output, /server\.port: "3000"$/)
    assert.equal(bench.stateOf('git'), 'gitea:1 running')
  })

  it('is given by an attached up', async () => {
    bench.startTraefik('host1')
    const status = await bench.runCompose(
      resolvedProject('shop', bench.directory, { git: gitea }),
      ['up'],
      async (run) => {
        await performCommand(run, ['up', '-d'], ['git'])
        await run.client.find('/containers/unknown/logs?follow=1')
        return 0
      },
    )
    assert.equal(status, 0)
    assertMentions(bench.log.join('\n'), 'seems to be git, at port 3000')
  })

  it('is repeated by plan, but not by a later up', async () => {
    bench.startTraefik('host1')
    await bench.apply({ git: gitea })
    assert.doesNotMatch(await bench.apply({ git: { ...gitea, labels: { version: '2' } } }), advice)
    assertMentions((await preview({ git: gitea })).siteAdvice ?? '', 'at port 3000')
  })

  it('waits for the first up that succeeds', async () => {
    bench.startTraefik('host1')
    const file = (exitStatus: number): ProjectFile => ({
      db: { image: 'db:1' },
      migrate: { exitStatus, dependencies: ['db'] },
      git: { ...gitea, dependencies: ['migrate'] },
    })
    assert.doesNotMatch(await bench.apply(file(1), 1), advice)
    assert.match(await bench.apply(file(0)), advice)
  })

  for (const [reason, labels] of Object.entries({
    'has a site': siteLabels,
    'has a site through a tag': { SERVICE_3000_TAGS: 'traefik.enable=true' },
    'wants no site': { 'traefik.enable': 'false' },
  }))
    it(`is not given to a project that ${reason}`, async () => {
      bench.startTraefik('host1')
      assert.doesNotMatch(await bench.apply({ git: { ...gitea, labels } }), advice)
    })

  it('avoids the name of a router of another project', async () => {
    bench.startTraefik('host1')
    const Labels = { 'traefik.http.routers.Shop.rule': 'Host(`old.example.com`)' }
    bench.engineOf('host3').create('old', { Image: 'rollcall/old', Labels, HostConfig: {} })
    assertMentions(await bench.apply({ git: gitea }), 'routers.shop-2.rule', 'services.shop-2.loadbalancer')
  })

  it('follows the refusal of port 80', async () => {
    bench.startTraefik('host1', 'host2', 'host3')
    const output = await bench.apply({ web: onPort80 }, 1)
    assertMentions(output, 'Cannot place web', 'Traefik uses port 80', 'seems to be web, at port 8000')
  })

  it('deploys a project that port 80 sends away, and repeats the warning', async () => {
    bench.startTraefik('host1')
    const warning = /^Warning: web runs on host2, because Traefik uses port 80 on host1/m
    assert.match(await bench.apply({ web: onPort80 }), warning)
    assert.equal(bench.find('web')?.host, 'host2')
    assert.match(await bench.apply({ web: onPort80 }), warning)
  })

  it("asks for the port's label until the site has the label", async () => {
    bench.startTraefik('host1')
    const file = { git: { ...gitea, labels: siteLabels } }
    assertMentions(await bench.apply(file), 'Warning: git exposes the ports 22 and 3000', `${portLabel}: "3000"`)
    assertMentions((await preview(file)).warnings.join(), portLabel)
    assert.doesNotMatch(
      await bench.apply({ git: { ...gitea, labels: { ...siteLabels, [portLabel]: '3000' } } }),
      /Warning/,
    )
  })

  for (const remembersUps of [true, false])
    for (const [kind, labels] of Object.entries({ 'a site': siteLabels, 'no site': {} }))
      it(`adds no request to an unchanged up with ${kind}, ${remembersUps ? 'in the same' : 'in a new'} checkout`, async () => {
        const requestsOfNextUp = async (): Promise<string[]> => {
          const requests: string[] = []
          // Sessions and helper containers have random IDs.
          bench.intercept((request) => void requests.push(request.replace(/[0-9a-f-]{8,}/g, 'ID')))
          await bench.expect('compose up -d')
          bench.intercept(() => undefined)
          return requests.sort()
        }
        bench.remembersUps = remembersUps
        await bench.apply({ git: { ...gitea, labels } })
        await requestsOfNextUp()
        const withoutTraefik = await requestsOfNextUp()
        bench.startTraefik('host1')
        await requestsOfNextUp()
        assert.deepEqual(await requestsOfNextUp(), withoutTraefik)
      })
})
