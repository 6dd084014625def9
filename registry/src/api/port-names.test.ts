/** Named ports in DNS, and in what explains it. */

import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { dnsQuestion } from '../../test/api/dns-question.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import { answered } from '../../test/commands/answered.ts'
import { completed } from '../../test/completed.ts'
import { PageReader } from '../../test/web/page-reader.ts'
import { services } from '../cli/commands/services.ts'
import { serviceStatusSteps } from '../diagnosis/service-status.ts'
import { rcodeText } from '../dns/explain/presentation.ts'
import { decode } from '../formats/dns/codec.ts'
import { types } from '../formats/dns/message.ts'

const http = { name: 'http', port: 8080, isDefault: true }
const metrics = { name: 'Metrics', port: 9090, isDefault: false }
const web = { name: 'web', id: 'w1', address: '10.0.0.1', port: 8080, ports: [http, metrics], tags: [] }
const plain = { name: 'web', id: 'w2', address: '10.0.0.2', port: 80, tags: [] }

function situation(options = {}) {
  const reader = new PageReader()
  const register = (...services: Parameters<PageReader['register']>[0]['services'] & {}) =>
    reader.register({ name: 'host1', services })
  register(web, plain)
  const responder = responderOf(reader.node.store, options)
  /** Ports or addresses; without any, the rcode. */
  const ask = async (name: string, type: number = types.SRV) => {
    const { rcode, answers } = decode((await responder.respond(dnsQuestion(`${name}.consul`, 1, type), 'udp'))!)!
    const found = answers.map(({ data }) => (data.type === 'SRV' ? data.port : data.type === 'A' && data.address))
    return found.sort().join() || rcodeText(rcode)
  }
  return { reader, register, ask }
}

describe('a named port', () => {
  it('has a name in DNS, with the instances that have it; the plain name has the default port', async () => {
    const { ask } = situation()
    assert.equal(await ask('web.service'), '80,8080')
    assert.equal(await ask('http.port.web.service'), '8080')
    assert.equal(await ask('METRICS.port.web.service.dc1'), '9090')
    assert.equal(await ask('metrics.port.web.service', types.A), '10.0.0.1')
    assert.equal(await ask('grpc.port.web.service'), 'NXDOMAIN')
    // Resolvers that ask label by label stop at NXDOMAIN.
    assert.equal(await ask('port.web.service'), 'NOERROR')
  })

  it('follows changes of port and health, also after its answer was cached', async () => {
    const { ask, register } = situation()
    const twice = async () => [await ask('metrics.port.web.service'), await ask('metrics.port.web.service')].join()
    assert.equal(await twice(), '9090,9090')
    register({ ...web, ports: [http, { ...metrics, port: 9091 }] })
    assert.equal(await twice(), '9091,9091')
    register({ ...web, checks: [{ id: 'up', status: 'critical' }] })
    assert.equal(await twice(), 'NXDOMAIN,NXDOMAIN')
  })

  it('takes no name from a tag', async () => {
    const { ask, register } = situation()
    register({ ...web, tags: ['metrics.port'] }, { ...plain, tags: ['port', 'old.port'] })
    assert.equal(await ask('port.web.service'), '80')
    assert.equal(await ask('old.port.web.service'), '80')
    assert.equal(await ask('metrics.port.web.service'), '8080')
  })

  it('is in the private network only if it is the default one, as the others have no port there', async () => {
    const { ask, register } = situation({ privateNetwork: true })
    register({ ...web, taggedAddresses: { rollcall: { address: '10.99.0.2', port: 3000 } } })
    assert.deepEqual([await ask('http.port.web.service'), await ask('metrics.port.web.service')], ['3000', '9090'])
    assert.equal(await ask('metrics.port.web.service', types.A), '10.0.0.1')
  })

  it('is explained on the page DNS, which leads to the service of a further port of a container', async () => {
    const { reader, register } = situation()
    register({ name: 'web-3000' })
    const page = (labels: string) => reader.open(`dns?name=${labels}.port.web.service.consul&type=SRV`)
    const note = async (labels: string, ...facts: [string, ...string[]]) =>
      (await page(labels)).lines.find((line) => mentions(line, ...facts))
    assertMentions((await page('metrics')).heading, 1, 2)
    matchSnapshot(await note('metrics', '10.0.0.2:80', 'metrics'))
    matchSnapshot(await note('grpc', 'grpc', 'http.port.web.service.consul'))
    matchSnapshot(await note('3000', 'web-3000.service.consul'))
  })

  it('is shown by the page of the service and by `registry services`, and so is a socket', async () => {
    const { reader, register } = situation()
    register({ ...plain, port: 0, socketPath: '/run/web.sock' })
    const page = await reader.read('services/web')
    assert.match(
      page,
      /Metrics\.port\.web\.service\.consul.* 10\.0\.0\.1:8080 http 8080, Metrics 9090 .* \/run\/web\.sock /,
    )
    const status = { '/v1/rollcall/instances': completed(serviceStatusSteps(reader.api, 'web', 0)) }
    const { out } = await answered(services, status, { args: ['web'] })
    assert.match(out.join('\n'), /10\.0\.0\.1:8080 \(http 8080, Metrics 9090\) +w1 .*\nhost1 +\/run\/web\.sock +w2/)
  })
})
