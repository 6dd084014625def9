/** An agent without access control: commands, Rollcall's own routes, the library, and the Consul routes that `conversation.ts` lacks. */
import { connect as connectWith } from 'registry/connect'
import { resourceSample } from '../../registry/test/resource-samples.ts'
import { tunnelHost, wireGuardKey } from '../../registry/test/store/network-samples.ts'
import { blog } from '../../registry/test/web/sample-projects.ts'
import { connect, InvalidConnection, lock, watch } from './library.ts'
import { command, type Json, request, type Scenario, type Step, send, verbatim, waitFor } from './scenario.ts'
import { shapeOf } from './stable-values.ts'

const exact = { pick: verbatim }
const shape = { pick: shapeOf }
/** The order and number of events depend on timing. */
const withEventShapes = { pick: (status: Json) => ({ ...status, Events: shapeOf(status.Events) }) }
const problems = { pick: ({ Problems }: Json) => Object.fromEntries(Problems.map((each: Json) => [each.ID, each])) }

const withoutAgent: Step[] = [
  command('version -format=json', shape),
  command('keygen', { pick: (key) => Buffer.from(key, 'base64').length }),
  command('-help'),
  command('nonsense'),
  command('kv'),
  command('kv get -nonsense a'),
  command('agent -nonsense'),
  command('validate good.hcl'),
  command('validate bad.hcl'),
  command('completion bash'),
  command('tls ca create'),
  command('tls ca create', { when: 'again' }),
  command('tls cert create -server'),
  command('recover -data-dir=absent -yes'),
  command('status -http-addr=unix://$folder/absent.sock'),
  command('doctor -format=json -http-addr=unix://$folder/absent.sock', {
    // The other findings describe the machine.
    pick: ({ Status, Checks }) => ({ Status, names: Checks.map(({ Name }: Json) => Name), agent: shapeOf(Checks[1]) }),
  }),
  command('registrator/src/main.ts'),
  command('registrator/src/main.ts -resync=never consul://$address:8500'),
  ...['join', 'leave', 'upgrade'].flatMap((name) => [
    command(`scripts/${name}.sh --help`),
    command(`scripts/${name}.sh --nonsense`),
  ]),
]

const keys: Step[] = [
  command('kv put -flags=7 app/color blue'),
  command('kv put -cas -modify-index=1 app/color red'),
  command('kv import [{"key":"app/size","flags":0,"value":"Mw=="}]'),
  command('kv get app/color', exact),
  command('kv get -raw app/color', exact),
  command('kv get -recurse app/', exact),
  command('kv get -keys app/', exact),
  command('kv get -format=json -recurse app/'),
  command('kv get absent'),
  command('kv export app/', { json: true }),
  command('watch -type=key -key=app/color', { json: true }),
  command('kv delete app/size'),
  command('lock -shell=false jobs printenv CONSUL_LOCK_HELD', exact),
  command('lock -child-exit-code jobs false'),
  command('snapshot save backup.snap'),
  command('snapshot inspect -format=json backup.snap', shape),
  command('snapshot inspect good.hcl'),
]

const healthy: Step[] = [
  command('services register -name=web -port=80 -address=10.0.0.5 -tag=blue -meta=version=1'),
  waitFor('/v1/health/service/web?passing', /"web"/),
  command('status -format=json', withEventShapes),
  command('services -format=json'),
  command('services -format=json web'),
  command('services absent'),
  command('wait web'),
  command('wait -timeout=100ms absent'),
  command('leader -format=json'),
  command('members -format=json'),
  command('members -status=failed'),
  command('info -format=json', { pick: ({ agent, consul }) => shapeOf({ agent, consul }) }),
  command('catalog datacenters', exact),
  command('catalog services', exact),
  command('catalog services -format=json'),
  command('catalog nodes -format=json'),
  command('operator raft list-peers -format=json'),
  command('operator autopilot get-config -format=json'),
  command('operator levels -format=json', shape),
  command('what-if -format=json'),
  command('what-if absent'),
  command('event -name=deploy -format=json v2'),
  command('events -format=json -service=web'),
  command('dns -format=json -dns-addr=$address:8600 web.service.consul'),
  command('network -format=json'),
  command('keyring -list'),
  command('notify test'),
  { key: 'the test notification', run: async ({ notifications }) => notifications[0] ?? null },
  request('PUT /v1/rollcall/notify/test'),
  request('GET /v1/rollcall/instances?service=web'),
  request('GET /v1/rollcall/instances'),
  request('GET /v1/rollcall/what-if?host=host1&host=absent'),
  request('GET /v1/rollcall/events?kind=service-registered&service=web&node=host1&limit=1'),
  request('GET /v1/rollcall/events?service=absent'),
  request('GET /v1/rollcall/events?node=absent'),
  request('GET /v1/rollcall/events?kind=nonsense'),
  request('GET /v1/rollcall/events?since=nonsense'),
  request('GET /v1/rollcall/events?limit=1', { pick: (events) => events.length }),
  request('GET /v1/rollcall/clocks'),
  request('GET /v1/rollcall/levels', shape),
  request('PUT /v1/rollcall/levels/raise', shape),
  request('GET /v1/rollcall/refusal?id=web'),
  request('GET /v1/rollcall/security'),
  request('GET /v1/acl/tokens'),
  request('GET /v1/agent/version', shape),
  request('GET /v1/agent/host', { pick: Object.keys }),
  request('GET /v1/agent/metrics', { pick: Object.keys }),
  {
    key: 'GET /v1/agent/metrics/stream',
    run: async (context) => {
      const { status, body } = await send('GET /v1/agent/metrics/stream', context)
      await body?.cancel()
      return { status }
    },
  },
  request('GET /metrics', {
    pick: (page) => [...page.matchAll(/^# TYPE (rollcall_\w+) (\w+)/gm)].map(([, name, type]) => `${name}:${type}`),
  }),
  request('GET /ui/'),
  request('GET /v1/operator/usage'),
  waitFor('/v1/operator/autopilot/health', /"Voter":true/),
  request('GET /v1/operator/autopilot/state', shape),
  request('POST /v1/operator/raft/transfer-leader?id=absent'),
  request('GET /v1/connect/ca/configuration'),
]

const library: Step[] = [
  {
    key: 'the library',
    run: async ({ variables }) => {
      const address = `${variables.get('address')}:8500`
      const client = connect({ address, token: '', datacenter: 'dc1', stale: true, timeout: 60_000 })
      const held = await lock(client, 'library', { limit: 1, name: 'holder' })
      await held.release()
      const states = watch((query) => client.kv.get('app/color', query))
      const { value: watched } = await states.next()
      await states.return()
      const byOption = connectWith({ address, timeout: 60_000 }, {})
      const byVariable = connectWith({}, { CONSUL_HTTP_ADDR: address })
      const refused = await (async () => connect({ address: 'ftp://host' }))().catch((error: unknown) => error)
      return {
        watched,
        fencingToken: typeof held.fencingToken,
        texts: await Promise.all([client, byOption, byVariable].map(({ kv }) => kv.text('app/color'))).then(String),
        throwsInvalidConnection: refused instanceof InvalidConnection,
      }
    },
  },
]

const failing: Step[] = [
  request('PUT /v1/agent/service/register', { body: { Name: 'db', Port: 5432, Check: { TTL: '1h' } } }),
  request('PUT /v1/agent/check/fail/service:db?note=down'),
  waitFor('/v1/health/checks/db', /"down"/),
  command('status -format=json', { when: 'a service fails', ...problems }),
  command('services -format=json db'),
  command('dns -format=json -dns-addr=$address:8600 db.service.consul'),
  command('maint -enable -service=web -reason=move'),
  waitFor('/v1/health/checks/web', /_service_maintenance/),
  command('maint -format=json'),
  request('GET /v1/rollcall/status', { pick: ({ Services, Hosts }) => ({ Services, Hosts }) }),
  command('maint -disable -service=web'),
  command('services deregister -id=db'),
]

const notice = { Service: 'web', Reason: 'refused', Since: '2026-01-01T00:00:00Z', Facts: {} }
const containers: Step[] = [
  command('names -format=json'),
  command('names nonsense'),
  request('PUT /v1/rollcall/names?scheme=both'),
  request('PUT /v1/rollcall/names?scheme=nonsense'),
  request('PUT /v1/agent/service/register', {
    when: 'a container',
    body: {
      Name: 'nginx',
      Port: 80,
      Meta: { 'registrator-application': 'nginx', 'registrator-new-name': 'blog-web' },
    },
  }),
  waitFor('/v1/catalog/service/nginx', /"nginx"/),
  // Uses are written some time after a query.
  request('GET /v1/rollcall/names', { pick: ({ Scheme, FormerNames }) => ({ Scheme, FormerNames }) }),
  request('GET /v1/rollcall/names/claims?name=nginx&name=absent&seen=1'),
  command('default-checks on'),
  request('GET /v1/rollcall/default-checks'),
  request('PUT /v1/rollcall/default-checks?enable=false'),
  request('GET /v1/rollcall/default-checks?stale'),
  request('PUT /v1/rollcall/notices/registrator', {
    body: [{ Kind: 'container-refusal', Subject: 'web1', ...notice }],
  }),
  request('PUT /v1/rollcall/notices/registrator', { when: 'no list', body: {} }),
  request('GET /v1/rollcall/notices/registrator'),
]

const pair = 'source=web&destination=db'
const mesh: Step[] = [
  request('PUT /v1/config?cas=0', { body: { Kind: 'service-defaults', Name: 'web', Protocol: 'http' } }),
  request('PUT /v1/config?cas=1', { body: { Kind: 'service-defaults', Name: 'web', Protocol: 'tcp' } }),
  request('GET /v1/config/service-defaults'),
  command('config read -kind=service-defaults -name=web', { json: true }),
  command('config list -kind=service-defaults', exact),
  request('DELETE /v1/config/service-defaults/web?cas=1'),
  request('DELETE /v1/config/service-defaults/web'),
  request(`PUT /v1/connect/intentions/exact?${pair}`, { body: { Action: 'deny' } }),
  request(`GET /v1/connect/intentions/exact?${pair}`),
  request('GET /v1/connect/intentions/match?by=destination&name=db'),
  request(`GET /v1/connect/intentions/check?${pair}`),
  command('intention check web db', exact),
  command('intention check db web', exact),
  command('intention check web'),
  request(`DELETE /v1/connect/intentions/exact?${pair}`),
  request('POST /v1/connect/intentions', {
    body: { SourceName: 'web', DestinationName: 'cache', Action: 'allow' },
    define: { intention: ({ ID }) => ID },
  }),
  request('PUT /v1/connect/intentions/$intention', {
    body: { SourceName: 'web', DestinationName: 'cache', Action: 'deny' },
  }),
  request('GET /v1/connect/intentions/$intention'),
  request('GET /v1/connect/intentions?filter=Action==allow'),
  request('DELETE /v1/connect/intentions/$intention'),
]

const projects: Step[] = [
  request('PUT /v1/rollcall/container-report', { body: { projects: ['blog'], containers: blog().host3.slice(0, 1) } }),
  request('GET /v1/rollcall/container-report'),
  waitFor('/v1/rollcall/projects', /"postgres:15"/),
  request('GET /v1/rollcall/projects'),
  command('projects -format=json blog'),
  request('GET /v1/rollcall/resolution?service=web'),
  request('GET /v1/rollcall/suspected-hosts'),
]

const tunnel: Step[] = [
  request('PUT /v1/rollcall/network/host/host1', { body: tunnelHost(1, { Endpoint: '192.0.2.7:51820' }) }),
  request('PUT /v1/rollcall/network/device/phone', { body: { PublicKey: wireGuardKey(2), Host: 'host1' } }),
  request('GET /v1/rollcall/network/peers'),
  command('network add-device laptop', {
    pick: (file) => file.match(/^(?!PrivateKey)\w+ = .*/gm).map(verbatim),
  }),
  command('network remove-device laptop'),
  request('DELETE /v1/rollcall/network/device/phone'),
  request('DELETE /v1/rollcall/network/host/host1'),
]

const resources: Step[] = [
  request('PUT /v1/rollcall/resource-sample', { body: resourceSample() }),
  request('GET /v1/rollcall/resources/host1', shape),
  request('GET /v1/rollcall/resources/absent'),
]

const end: Step[] = [
  command('snapshot restore -yes backup.snap'),
  command('reload'),
  {
    key: 'a line of the JSON log',
    run: async ({ agent }) =>
      Object.keys(JSON.parse(/^\{.*\}$/m.exec(agent.output)?.[0] ?? '{}')).filter((key) => key.startsWith('@')),
  },
  command('leave'),
  { key: 'the end of the agent', run: ({ agent }) => agent.ended },
]

export const openScenario: Scenario = {
  flags: ['-log-json', '-notify-url-file=receiver'],
  files: { receiver: '$receiver', 'good.hcl': 'data_dir = "data"\nbind_addr = "127.0.0.1"', 'bad.hcl': 'nonsense = 1' },
  steps: [
    ...withoutAgent,
    ...keys,
    ...healthy,
    ...library,
    ...failing,
    ...containers,
    ...mesh,
    ...projects,
    ...tunnel,
    ...resources,
    ...end,
  ],
}
