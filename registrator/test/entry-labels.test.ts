/** Compares the plugin's refusals of labels with what a real Traefik serves. */
import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { labelFaults } from '../../compose/deploy/src/model/sites/label-faults.ts'
import {
  correctableCases,
  faultlessCases,
  filledIn,
  installedSetup,
  type LabelCase,
  labelsOf,
  uncorrectableCases,
  withCorrections,
} from '../../compose/test/label-cases.ts'
import { traefikTags } from '../src/services/traefik-labels.ts'
import { LoopbackEntry, loopback } from './loopback-entry.ts'

const refusedCases = [...correctableCases, ...uncorrectableCases]

describe('a real Traefik', () => {
  const entry = new LoopbackEntry()
  let Port: number
  before(async () => {
    await entry.start()
    Port = await entry.listen(createServer((_, response) => response.end()))
  })
  after(() => entry.stop())

  /** @returns the labels of the cases whose sites are served */
  async function served(group: string, cases: LabelCase[], edit = (labels: Record<string, string>) => labels) {
    const port = { containerPort: 80, protocol: 'tcp', reachablePort: Port } as const
    for (const [at, each] of cases.entries()) {
      const Tags = traefikTags(edit(labelsOf(each, group + at)), [port], true).tagsOf(port)
      await entry.client.agent.registerService({ Name: group + at, Address: loopback, Port, Tags })
    }
    await entry.run(`${group}-1`, `Host(\`${group}.test\`)`)
    await entry.untilStatus(200, `${group}.test`)
    const found: string[][] = []
    for (const [at, { labels, url = 'SITE/' }] of cases.entries()) {
      const { hostname, pathname, search } = new URL(`https://${filledIn(url, group + at)}`)
      // Traefik closes the connection if the router's TLS options are unknown.
      const page = await entry.visit(hostname, pathname + search).catch(() => undefined)
      if (page?.status === 200) found.push(labels)
    }
    return found
  }

  it('serves no site whose labels are refused', async () => assert.deepEqual(await served('refused', refusedCases), []))

  it('makes the sidecar report each of those routers', async () => {
    const reported = (await entry.rejectedRouters()).map(({ subject }) => subject)
    const unreported = refusedCases.filter((_, at) => !reported.includes(`refused${at}`))
    // The registrator gives Traefik no router that lacks its service.
    assert.deepEqual(unreported, [correctableCases.at(-1)])
  })

  it('serves each site whose labels were corrected', async () =>
    assert.deepEqual(
      await served('corrected', correctableCases, (labels) =>
        withCorrections(labels, labelFaults(labels, installedSetup())),
      ),
      correctableCases.map(({ labels }) => labels),
    ))

  it('serves each site whose labels are accepted', async () =>
    assert.deepEqual(
      await served('accepted', faultlessCases),
      faultlessCases.map(({ labels }) => labels),
    ))

  it('makes the sidecar report no router of a site that is served', async () =>
    assert.deepEqual(
      (await entry.rejectedRouters()).filter(({ subject = '' }) => !subject.startsWith('refused')),
      [],
    ))
})
