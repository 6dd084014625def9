/** The behaviour of the released surface: settings, containers and requests, each with its result. */
import { containerFromInspect, type InspectResponse } from '../../registrator/src/docker/container.ts'
import { desiredServices } from '../../registrator/src/services/desired-services.ts'
import { imageRules } from '../../registrator/test/rules.ts'
import { configure } from '../../registry/src/config/configure.ts'
import { debugConfig } from '../../registry/src/config/debug-config.ts'
import { SingleNode } from '../../registry/test/api/single-node.ts'
import { fakeHost } from '../../registry/test/fake-host.ts'
import { conversation } from './conversation.ts'
import { someText } from './differences.ts'
import { prerequisitesOf, settings } from './settings.ts'
import { stable } from './stable-values.ts'

/** For each key, the changes in the agent's DebugConfig that a file with only this key causes. */
export function settingsShown(): Record<string, unknown> {
  const defaults = shown({})
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => {
      const prerequisites = prerequisitesOf(key)
      const usual = Object.keys(prerequisites).length === 0 ? defaults : shown(prerequisites)
      const now = shown({ ...prerequisites, [key]: value })
      if (typeof now === 'string') return [key, { value, mistake: now }]
      const changed = Object.entries(now).filter(
        ([name, each]) => JSON.stringify(each) !== JSON.stringify((usual as Record<string, unknown>)[name]),
      )
      return [key, { value, shows: Object.fromEntries(changed) }]
    }),
  )
}

/** DebugConfig of an agent with these keys, as dots write them; a text: why it does not start. */
function shown(keys: Record<string, unknown>): Record<string, unknown> | string {
  const file: Record<string, unknown> = { data_dir: '/d', server: true }
  for (const [key, value] of Object.entries(keys)) {
    const [last = '', ...before] = key.split('.').reverse()
    let at = file
    for (const part of before.reverse()) {
      at[part] ??= {}
      at = at[part] as Record<string, unknown>
    }
    at[last] = value
  }
  const configured = configure(['-config-file=/c.json'], fakeHost({ '/c.json': JSON.stringify(file) }), false)
  if (!('config' in configured)) return 'errors' in configured ? configured.errors.join('; ') : 'help'
  return JSON.parse(JSON.stringify(debugConfig(configured.config, '0'))) as Record<string, unknown>
}

/** Every setting of the registrator's that a container may have, each in a container of its own. */
const containerSettings: readonly Record<string, string>[] = [
  {},
  { SERVICE_NAME: 'web' },
  { SERVICE_80_NAME: 'site', SERVICE_443_NAME: 'secure' },
  { SERVICE_53_UDP_NAME: 'names' },
  { 'SERVICE_80-443_TAGS': 'both' },
  { SERVICE_ID: 'mine' },
  { SERVICE_TAGS: 'a,b\\,c' },
  { SERVICE_IGNORE: '1' },
  { SERVICE_IGNORE: '1', SERVICE_80_IGNORE: '' },
  { SERVICE_IP: '192.0.2.7' },
  { SERVICE_NETWORK: 'bridge' },
  { SERVICE_ALL_BINDINGS: '1' },
  { SERVICE_WEIGHT_PASSING: '5', SERVICE_WEIGHT_WARNING: '2' },
  { SERVICE_ENABLE_TAG_OVERRIDE: '1' },
  { SERVICE_CHECK_HTTP: '/health', SERVICE_CHECK_INTERVAL: '5s', SERVICE_CHECK_TIMEOUT: '2s' },
  { SERVICE_CHECK_HTTP: '/', SERVICE_CHECK_HTTP_METHOD: 'HEAD', SERVICE_CHECK_INITIAL_STATUS: 'passing' },
  { SERVICE_443_CHECK_HTTPS: '/', SERVICE_443_CHECK_HTTPS_METHOD: 'POST', SERVICE_443_CHECK_TLS_SKIP_VERIFY: '1' },
  { SERVICE_CHECK_TCP: '1', SERVICE_CHECK_DEREGISTER_AFTER: '1h' },
  { SERVICE_CHECK_GRPC: '1', SERVICE_CHECK_GRPC_USE_TLS: '1' },
  { SERVICE_CHECK_TTL: '30s' },
  { SERVICE_CHECK_SCRIPT: 'test $SERVICE_IP:$SERVICE_PORT' },
  { SERVICE_CHECK_CMD: 'true' },
  { SERVICE_REGION: 'eu' },
]

export function containersRegistered(): { settings: Record<string, string>; services: unknown[] }[] {
  return containerSettings.map((settings) => ({ settings, services: servicesOf(settings, {}) }))
}

const compose = { 'com.docker.compose.project': 'blog', 'com.docker.compose.service': 'web' }
const traefik = {
  'traefik.enable': 'true',
  'traefik.http.routers.site.rule': 'Host(`blog.example`)',
  'traefik.http.services.site.loadbalancer.server.port': '80',
}

/** Labels of a container, with the rules of the registrator under which they count. */
const labelCases: Readonly<Record<string, [labels: Record<string, string>, rules?: Partial<typeof imageRules>]>> = {
  'settings as labels': [{ SERVICE_80_NAME: 'site', SERVICE_TAGS: 'a,b', SERVICE_REGION: 'eu' }],
  SERVICE_META_: [{ SERVICE_META_TEAM: 'shop' }],
  'another prefix': [{ ROLLCALL_NAME: 'site', SERVICE_NAME: 'other' }, { prefix: 'ROLLCALL_' }],
  'explicit names only': [{ SERVICE_80_NAME: 'site' }, { explicit: true }],
  'internal addresses': [{}, { internal: true }],
  'an address from a label': [{ address: '192.0.2.7' }, { ipLabel: 'address' }],
  'several names': [{ SERVICE_80_NAME: 'site,blog' }, { severalNames: true }],
  'a template for tags': [{ team: 'Shop' }, { tags: '{{ index .Config.Labels "team" | toLower }}' }],
  Prometheus: [{ 'prometheus.io/scrape': 'true', 'prometheus.io/port': '80', 'prometheus.io/path': '/stats' }],
  Traefik: [traefik, { labels: new Set(['traefik']) }],
  'Compose, names by image': [compose],
  'Compose, both names': [compose, { naming: 'both' }],
  'Compose, names by project': [compose, { naming: 'project' }],
  'default checks': [{}, { hasDefaultChecks: true }],
}

export function labelsRegistered(): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(labelCases).map(([name, [labels, rules]]) => [name, stable(servicesOf({}, labels, rules))]),
  )
}

function servicesOf(settings: Record<string, string>, labels: Record<string, string>, rules = {}): unknown[] {
  const inspected = {
    Id: '0a11611614e971e06fe731266cc7c11e9e58112f5ee55533d6508c352118bfe0',
    Name: '/web.0',
    State: { Status: 'running', Running: true, ExitCode: 0 },
    Config: {
      Hostname: '0a11611614e9',
      Image: 'localhost/team/api:1.2',
      ExposedPorts: { '80/tcp': {}, '443/tcp': {}, '53/udp': {} },
      Env: Object.entries(settings).map(([name, value]) => `${name}=${value}`),
      Labels: labels,
    },
    HostConfig: { NetworkMode: 'default' },
    NetworkSettings: {
      IPAddress: '172.31.99.2',
      Ports: Object.fromEntries(
        ['80/tcp', '443/tcp', '53/udp'].map((port, at) => [
          port,
          [
            { HostIp: '0.0.0.0', HostPort: `${8000 + at}` },
            { HostIp: '::', HostPort: `${8000 + at}` },
          ],
        ]),
      ),
      Networks: { bridge: { IPAddress: '172.31.99.2', GlobalIPv6Address: '' } },
    },
  }
  const container = containerFromInspect(inspected as unknown as InspectResponse)
  return JSON.parse(JSON.stringify(desiredServices([container], { ...imageRules, ...rules }).services)) as unknown[]
}

export interface Exchange {
  asked: string
  status: number
  /** The parsed JSON, or else the text. */
  answer: unknown
}

/** Generated ids are replaced by their number: `<id 1>`. */
export async function answers(): Promise<Exchange[]> {
  const node = new SingleNode({
    logs: { subscribe: () => () => {}, latest: () => [] },
    reload: async () => {},
  })
  const names = new Map<string, string>()
  const ids: string[] = []
  const exchanges: Exchange[] = []
  for (const { method, target, body, names: name } of conversation) {
    const path = target.replaceAll(/\$(\w+)/g, (_, name: string) => names.get(name) ?? name)
    const headers = body === undefined ? {} : { 'Content-Type': 'application/json' }
    const answer = await node.request(method, path, body, headers)
    const text = answer.text.replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, (id) => {
      if (id === node.node.id) return '<node>'
      if (!ids.includes(id)) ids.push(id)
      return `<id ${ids.indexOf(id) + 1}>`
    })
    if (name !== undefined) names.set(name, (answer.json() as { ID: string }).ID)
    const isJson = answer.headers.get('content-type')?.startsWith('application/json') === true && text !== ''
    const isBinary = /octet|gzip/.test(answer.headers.get('content-type') ?? '')
    const content = isBinary ? '<bytes>' : isJson ? (JSON.parse(text) as unknown) : text
    // The texts of errors may change.
    exchanges.push({
      asked: `${method} ${target}`,
      status: answer.status,
      answer: answer.status >= 400 ? someText : content,
    })
  }
  return exchanges
}
