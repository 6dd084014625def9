import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { AgentServiceShape, CheckShape } from 'registry/client'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { imageRules, usualRules } from '../../test/rules.ts'
import { type Container, containerFromInspect, type InspectResponse } from '../docker/container.ts'
import { type Desired, desiredServices, nothingDesired } from '../services/desired-services.ts'
import { explanation as explanationOf } from './explain.ts'

const [recorded] = JSON.parse(readFileSync(new URL('../../test/data/containers.json', import.meta.url), 'utf8')) as {
  inspect: InspectResponse
}[]

function explanation(
  which: string,
  containers: Container[],
  desired: Desired,
  checks?: Record<string, CheckShape>,
  labels = usualRules.labels,
) {
  const registered = checks && { checks, services: { web: { Service: 'web' } as AgentServiceShape } }
  return explanationOf(which, { containers, desired, registered }, { ...usualRules, labels })
}

describe('explanation', () => {
  const named = (name: string, id: string) => ({ ...containerFromInspect(recorded!.inspect), name, id })
  const containers = [named('web', 'a1b2'), named('a', 'ffff')]
  const warnings = [
    'container web: one',
    'container web2: two',
    'container web, port 80/tcp: three',
    'container gone: four',
  ]
  const first = (which: string) => explanation(which, containers, { ...nothingDesired(), warnings })?.[0]

  it('is of who has the name, else of whose id begins so', () => {
    assert.match(first('a') ?? '', /^a \(ffff\)/)
    assert.match(first('a1') ?? '', /^web \(a1b2\)/)
    assert.equal(first('b'), undefined)
  })

  it('says that the container of a clone is not registered, whatever its settings say', () => {
    const production = named('web', 'a1b2')
    const labels = { ...production.labels, 'rollcall.clone': 'tuesday', 'traefik.enable': 'true' }
    const clone = { ...named('clone', 'c1c1'), labels, env: ['SERVICE_NAME=web', 'SERVICE_IGNORE=false'] }
    for (const rules of [imageRules, { ...imageRules, internal: true }]) {
      const desired = desiredServices([production, clone], rules)
      assert.equal(desired.services.length, 1)
      assert.deepEqual(desired, desiredServices([production], rules))
      assertMentions(explanation('clone', [clone], desired)?.at(-1) ?? '', 'not registered', 'isolated clone')
    }
  })

  it('says why a port is reached nowhere', () => {
    const exposed = (networkMode: string) => ({ ...named('web', 'a1b2'), published: [], networkMode })
    const last = (networkMode: string) => explanation('web', [exposed(networkMode)], nothingDesired())?.at(-1)
    const reasons = ['none', 'container:gone', 'bridge'].map(last)
    assert.equal(new Set(reasons).size, 3)
    matchSnapshot(reasons)
  })

  it('says of labels for Traefik that they are not registered', () => {
    const labelled = { ...named('web', 'a1b2'), labels: { 'traefik.enable': 'true' } }
    const last = (programs: 'traefik'[]) =>
      explanation('web', [labelled], nothingDesired(), {}, new Set(programs))?.at(-1) ?? ''
    assertMentions(last([]), '-labels=traefik,prometheus')
    matchSnapshot(last([]))
    assert.doesNotMatch(last(['traefik']), /Traefik/)
  })

  it('says what the checks of a service say, and whatever else keeps it out of answers', () => {
    const http = { CheckID: 'service:web', HTTP: 'http://10.0.77.22:8000/health', Interval: '10s' }
    const service = { ID: 'web', Name: 'web', Address: '10.0.77.22', Port: 8000, Tags: [], Meta: {}, Checks: [http] }
    const decision = {
      container: 'a1b2',
      port: '80/tcp',
      addressRule: 'the option -ip',
      outcome: { service, nameRule: 'the image', withheld: [] },
    }
    const desired = { ...nothingDesired(), decisions: [decision] }
    const check = (id: string, status: string, output: string, more: Partial<CheckShape> = {}): CheckShape => ({
      ...{ Node: 'host1', CheckID: id, Name: '', Status: status, Notes: '', Output: output },
      ...{ ServiceID: 'web', ServiceName: 'web', Type: '' },
      ...more,
    })
    const explained = (...checks: CheckShape[]) =>
      explanation('web', containers, desired, Object.fromEntries(checks.map((each) => [each.CheckID, each]))) ?? []
    /** The lines that these checks add. */
    const linesWith = (...checks: CheckShape[]) => explained(...checks).filter((line) => !explained().includes(line))
    assertMentions(explained(), '{"HTTP":"http://10.0.77.22:8000/health","Interval":"10s"}')
    matchSnapshot(explained())
    matchSnapshot(linesWith(check('service:web', 'critical', 'HTTP GET: 404 Not Found Output: a\npage')))
    const refused = linesWith(check('service:web', 'critical', 'dial tcp 10.0.77.22:8000: connect: connection refused'))
    assertMentions(refused, 'userland-proxy')
    matchSnapshot(refused)
    const silent = check('service:web', 'critical', 'connection refused', { Name: 'web answers' })
    assertMentions(explained(silent)[2], 'DNS', 'web answers', 'critical', 'connection refused')
    const others = linesWith(
      check('_service_maintenance:web', 'critical', '', { Name: 'Service Maintenance Mode', Notes: 'upgrade' }),
      check('_node_maintenance', 'critical', '', { Name: 'Node Maintenance Mode', ServiceID: '' }),
      check('serfHealth', 'passing', 'alive', { ServiceID: '' }),
      check('service:web:docker', 'passing', 'fine'),
      check('service:other', 'critical', 'down', { ServiceID: 'other' }),
    )
    assert.doesNotMatch(others.join(), /\b(alive|fine|down)\b/)
    matchSnapshot(others)
  })

  it('does not show a service that the agent lacks as registered, and gives the reason of a refusal', () => {
    const container = { ...named('web', 'a1b2'), env: ['SERVICE_REGION=eu', 'SERVICE_DB_PASSWORD=Zb7pQ2'] }
    const desired = desiredServices([container], imageRules)
    const result = { containers: [container], desired, registered: { services: {}, checks: {} } }
    const lines = (refusal: string) =>
      explanationOf('web', result, usualRules, new Map([['host1:web:6379', refusal]])) ?? []
    matchSnapshot(lines('')[2])
    const refused = lines('Scripts are disabled').slice(2, 7)
    assertMentions(refused[0], 'Scripts are disabled')
    assert.doesNotMatch(refused.join(), /Zb7pQ2/)
    matchSnapshot(refused)
  })

  it('has the warnings about this container, also when nothing else is known of it', () => {
    const lines = explanation('web', containers, { ...nothingDesired(), warnings })
    assert.deepEqual(
      warnings.filter((warning) => mentions(lines, warning)),
      [warnings[0], warnings[2]],
    )
    matchSnapshot(lines?.slice(-2))
    assert.equal(first('gone'), 'container gone: four')
  })

  it('redacts and escapes the labels of a container and the output of its checks', () => {
    const labels = {
      SERVICE_CHECK_HTTP: '/health?key=Zb7pQ2',
      SERVICE_TAGS: 'a\u001b[2J\nb,basicauth.users=Zb7pQ2',
    }
    const labelled = [{ ...named('web', 'a1b2'), labels }]
    const failing = {
      CheckID: 'c',
      ServiceID: '',
      Status: 'critical',
      Output: 'GET http://mon:Zb7pQ2@db/',
    } as CheckShape
    const lines = explanation('web', labelled, desiredServices(labelled, imageRules), { c: failing }) ?? []
    assertMentions(lines.join('\n'), '/health?key=…', 'http://mon:***@db/', 'a\\u001b[2J | b')
    assert.doesNotMatch(lines.join(' '), /Zb7pQ2|\p{Cc}/u)
  })
})
