/** Random calls about services and checks of the agent that is asked. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import * as fc from 'fast-check'
import { get, type Made, oneOf, perhaps, put, query } from './words.ts'

/** Each service has checks of its own: one that another has is refused by ours. */
const id = oneOf('own1', 'own1', 'own2')
const status = oneOf('passing', 'warning', 'critical')
/** Never answers: our agent runs a new check at once, and Consul somewhere in its interval. */
const mute = createServer((socket) =>
  socket
    .unref()
    .resume()
    .on('error', () => {}),
)
await once(mute.listen(0, '127.0.0.1').unref(), 'listening')
/** No check finishes before its state is compared. */
const how = oneOf<object>(
  { TTL: '10h' },
  { TTL: '10h' },
  { TTL: '10h' },
  { HTTP: `http://127.0.0.1:${(mute.address() as AddressInfo).port}`, Interval: '9999h', Timeout: '10h' },
  { TTL: '0s' },
  {},
)
const check = fc
  .tuple(fc.record({ Name: oneOf('alive', ''), Status: status, Notes: oneOf('', 'n') }, { requiredKeys: [] }), how)
  .map(([fields, how]) => ({ ...fields, ...how }))

const register = fc
  .record(
    {
      ID: id,
      Name: oneOf('own', 'own', 'other', ''),
      Tags: fc.option(fc.array(oneOf('a', 'b'), { minLength: 1, maxLength: 2 }), { nil: null }),
      Port: oneOf(0, 80, 81),
      Address: oneOf('', '10.1.0.1', 'host.example'),
      Meta: oneOf<unknown>(null, { a: 'b' }, { 'bad key!': 'x' }),
      Weights: oneOf({ Passing: 1, Warning: 1 }, { Passing: 5, Warning: 2 }, { Passing: 0, Warning: 1 }),
      EnableTagOverride: fc.boolean(),
      Check: check,
      Checks: fc.array(check, { maxLength: 2 }),
    },
    { requiredKeys: ['ID', 'Name'] },
  )
  .chain((body) =>
    query({ 'replace-existing-checks': perhaps(oneOf('true')) }).map((query) =>
      put(`/v1/agent/service/register${query}`, JSON.stringify(body)),
    ),
  )
const registerCheck = fc
  .tuple(check, oneOf('disk', 'load'), oneOf('', '', 'own1', 'nobody'))
  .map(([fields, name, service]) =>
    put(
      '/v1/agent/check/register',
      JSON.stringify({ ...fields, ID: `${name}${service}`, Name: name, ...(service !== '' && { ServiceID: service }) }),
    ),
  )
const checkId = oneOf('service:own1', 'service:own1', 'service:own1:1', 'service:own2', 'disk', 'loadown1', 'nothing')
const turn = fc.oneof(
  fc
    .tuple(oneOf('pass', 'warn', 'fail'), checkId, query({ note: perhaps(oneOf('', 'a note')) }))
    .map(([verb, check, query]) => put(`/v1/agent/check/${verb}/${check}${query}`)),
  fc
    .tuple(checkId, fc.oneof(status, oneOf('bogus', '')), oneOf('', 'said'))
    .map(([check, Status, Output]) => put(`/v1/agent/check/update/${check}`, JSON.stringify({ Status, Output }))),
)
const maintenance = fc
  .tuple(
    oneOf('maintenance', 'service/maintenance/own1', 'service/maintenance/nobody'),
    query({
      enable: oneOf('true', 'true', 'false', 'false', 'false', 'bogus', undefined),
      reason: perhaps(oneOf('why')),
    }),
  )
  .map(([what, query]) => put(`/v1/agent/${what}${query}`))

const reads = fc.oneof(
  query({ filter: perhaps(oneOf('ID == own1', 'Port == 80', 'Bogus == 1')) }).map((query) =>
    get(`/v1/agent/services${query}`),
  ),
  query({ filter: perhaps(oneOf('Status == passing', 'Type == ttl')) }).map((query) => get(`/v1/agent/checks${query}`)),
  oneOf('service/own1', 'service/nobody', 'health/service/id/own1', 'health/service/id/own2').map((what) =>
    get(`/v1/agent/${what}`),
  ),
  fc
    .tuple(oneOf('own', 'own', 'nobody'), query({ format: perhaps(oneOf('text')) }))
    .map(([name, query]) => get(`/v1/agent/health/service/name/${name}${query}`)),
)

export const agentCalls: fc.Arbitrary<Made> = fc.oneof(
  { arbitrary: register, weight: 5 },
  { arbitrary: fc.oneof(id, oneOf('nobody')).map((id) => put(`/v1/agent/service/deregister/${id}`)), weight: 1 },
  { arbitrary: registerCheck, weight: 2 },
  { arbitrary: checkId.map((id) => put(`/v1/agent/check/deregister/${id}`)), weight: 1 },
  { arbitrary: turn, weight: 5 },
  { arbitrary: maintenance, weight: 2 },
  { arbitrary: reads, weight: 6 },
)
