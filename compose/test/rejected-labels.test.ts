import assert from 'node:assert/strict'
import { proxyContainer } from 'registry/entry-point'
import { parse } from 'yaml'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { withRouterReason } from '../deploy/src/cli/sites/router-reasons.ts'
import { labelFaults, labelFaultText } from '../deploy/src/model/sites/label-faults.ts'
import { rejectedLabelObstacles } from '../deploy/src/operations/guards/rejected-labels.ts'
import {
  correctableCases,
  faultlessCases,
  installedSetup,
  labelsOf,
  traefikCommand,
  uncorrectableCases,
  withCorrections,
} from './label-cases.ts'
import { ProjectBench } from './project-bench.ts'

const shopLabels = (...labels: string[]) => labelsOf({ labels }, 'shop')

describe('the faults of labels for Traefik', () => {
  const https = installedSetup()
  const plain = installedSetup({ email: '' })
  const textsOf = (labels: Record<string, string>, setup = https) =>
    labelFaults(labels, setup).map((fault) => labelFaultText('web', fault))

  it('name the label and its correct form', () =>
    matchSnapshot([...correctableCases, ...uncorrectableCases].flatMap((each) => textsOf(labelsOf(each, 'shop')))))

  it('end with a line that can be pasted', () => {
    for (const labels of correctableCases.map((each) => labelsOf(each, 'shop'))) {
      const faults = labelFaults(labels, https)
      const corrected = withCorrections(labels, faults)
      assert.deepEqual(textsOf(corrected), [])
      for (const line of textsOf(labels).flatMap((text) => text.split('Write:\n')[1] ?? []))
        for (const [key, value] of Object.entries<string>(parse(line)))
          assert.equal(value.replaceAll('$$', '$'), corrected[key])
    }
  })

  it('do not include what Traefik serves', () =>
    assert.deepEqual(
      faultlessCases.flatMap((each) => textsOf(labelsOf(each, 'shop'))),
      [],
    ))

  it('include an unknown resolver, a lost rule, an ignored middleware and a switch that is no Boolean', () =>
    matchSnapshot([
      ...textsOf(shopLabels('routers.shop.tls.certresolver=myresolver')),
      ...textsOf({ 'traefik.enable': 'true', 'traefik.frontend.rule': 'Host:shop.test' }),
      ...textsOf({ 'traefik.enable': 'true', 'traefik.https.routers.shop.rule': 'Host(`shop.test`)' }),
      ...textsOf({ 'traefik.enable': 'true', 'traefik.udp.routers.dns.entrypoints': 'dns' }),
      ...textsOf(shopLabels('routers.shop.middlewares[0]=login')),
      ...textsOf({ 'traefik.enable': 'yes' }),
    ]))

  it('do not concern a container that Traefik is not to serve', () =>
    assert.deepEqual(textsOf({ ...shopLabels('routers.shop.rule=?'), 'traefik.enable': 'false' }), []))

  it('depend on TRAEFIK_OPTIONS and on the release of Traefik', () => {
    const accepted = {
      '--entryPoints.https.address=:8443': 'routers.shop.entrypoints=https',
      '--certificatesresolvers.mine.acme.tlschallenge=true': 'routers.shop.tls.certresolver=mine',
      '--core.defaultRuleSyntax=v2': 'routers.shop.rule=Host(`a.test`,`b.test`)',
      '--providers.file.directory=/rules': 'routers.shop.middlewares=secured@file',
    }
    for (const [options, label] of Object.entries(accepted))
      assert.deepEqual(textsOf(shopLabels(label), installedSetup({ options })), [], options)
    assert.deepEqual(textsOf(shopLabels('routers.shop.timeout=5'), installedSetup({}, 'v3.99.0')), [])
  })

  it('include HTTPS in a cluster without HTTPS, unless another router serves the site', () => {
    const secure = ['routers.shop.entrypoints=websecure', 'routers.shop.tls.certresolver=letsencrypt']
    const twin = ['routers.plain.rule=Host(`shop.test`)', 'routers.plain.entrypoints=web']
    const redirection = ['routers.plain.middlewares=secure', 'middlewares.secure.redirectscheme.scheme=https']
    matchSnapshot([
      ...textsOf(shopLabels(...secure), plain),
      ...textsOf(shopLabels('routers.shop.entrypoints=http'), plain),
    ])
    assert.deepEqual(textsOf(shopLabels(...secure, ...twin), plain), [])
    assertMentions(textsOf(shopLabels(...secure, ...twin, ...redirection), plain).join(), '--https')
  })
})

describe('an up with labels that Traefik would reject', function () {
  this.timeout(60_000)
  const labels = shopLabels('routers.shop.tls.certresolver=myresolver')
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  function startTraefik(): void {
    bench.startTraefik('host1')
    Object.assign(bench.engineOf('host1').find(proxyContainer) as object, { Command: traefikCommand() })
  }

  it('is refused before any change, and accepted with the advice', async () => {
    startTraefik()
    assertMentions(await bench.apply({ db: { image: 'db:1' }, web: { labels } }, 1), 'certresolver: letsencrypt')
    assert.equal(bench.find('db'), undefined)
    await bench.apply({ web: { labels: shopLabels('routers.shop.tls.certresolver=letsencrypt') } })
  })

  it('continues with the faults that the project has, and refuses only a new fault', async () => {
    await bench.apply({ web: { labels } })
    startTraefik()
    await bench.apply({ web: { labels: { ...labels, version: '2' } } })
    const output = await bench.apply(
      { web: { labels: { ...labels, 'traefik.http.routers.shop.priority': 'high' } } },
      1,
    )
    assertMentions(output, 'shop.priority')
    assert.doesNotMatch(output, /myresolver/)
  })

  it('continues if the project brings its own Traefik', async () => {
    startTraefik()
    await bench.apply({ web: { labels }, traefik: {} })
  })
})

describe('one new container with labels that Traefik would reject', () => {
  const Labels = shopLabels('routers.shop.entrypoints=https')
  const proxy = { Names: [`/${proxyContainer}`], Image: 'traefik:v3', Command: traefikCommand(), Labels: {} }

  function obstaclesWith(state: object, ...others: object[]): Promise<string[]> {
    const otherContainers = [proxy, ...others].map((value) => ({ value }))
    const observed = { containers: [], record: { containers: [] }, unobservedHosts: [], otherContainers, ...state }
    const project = { name: 'shop', services: { web: {} }, networks: { edge: { name: 'edge' } } }
    const plan = { model: { project }, hosts: { web: ['host1'] }, request: { Labels } }
    return rejectedLabelObstacles({} as never, observed as never, plan as never)
  }

  it("is refused for the labels of the client's request", async () =>
    assertMentions((await obstaclesWith({})).join(), 'entrypoints: websecure'))

  it('is accepted while a container of the service is on an unreachable host', async () => {
    const identity = {
      'com.docker.compose.project': 'shop',
      'com.docker.compose.service': 'web',
      'com.docker.compose.config-hash': 'a',
      'com.docker.compose.oneoff': 'False',
    }
    const record = { containers: [{ host: 'host2', Labels: identity }] }
    assert.deepEqual(await obstaclesWith({ record, unobservedHosts: ['host2'] }), [])
  })

  it("is accepted only if another project's Traefik may serve the container", async () => {
    const traefik = { Names: ['/edge'], Image: 'traefik:v2.11', State: 'running', Command: '--providers.docker' }
    assert.equal((await obstaclesWith({}, traefik)).length, 1)
    assert.deepEqual(await obstaclesWith({}, { ...traefik, NetworkSettings: { Networks: { edge: {} } } }), [])
  })
})

describe('the problem of a dropped router', () => {
  const log = [
    '2027-01-09T21:37:08Z ERR error="field not found, node: entrypoint" providerName=consulcatalog serviceName=host1-shop-web-1',
    '2027-01-09T21:37:08Z ERR Router defined multiple times with different configurations configuration=["a","b"] routerName=wiki',
  ].join('\n')

  async function detailOf(ID: string): Promise<string> {
    const header = Buffer.alloc(8)
    header.writeUInt32BE(log.length, 4)
    const host = { name: 'host1', engine: { stream: async () => [header, Buffer.from(log)].values() } }
    const problem = { ID, Detail: 'Dropped.', Next: { Node: 'host1' } }
    return (await withRouterReason({ hosts: { all: [host] } } as never, problem as never)).Detail
  }

  it("gets the reason from Traefik's log", async () => {
    assertMentions(await detailOf('dropped-router/shop/shop-web'), 'field not found, node: entrypoint')
    assertMentions(await detailOf('dropped-router/wiki/wiki-app/wiki.test'), 'defined multiple times')
    assert.equal(await detailOf('dropped-router/blog/blog-web'), 'Dropped.')
  })
})
