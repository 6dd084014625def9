import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { serviceRegistration } from '../http/json/registration.ts'
import { type ParsedFiles, readTextInto } from './config-files.ts'
import { readDefinitions } from './service-definitions.ts'

const off = { files: false, remote: false }

function read(given: Record<string, unknown>, rules = off) {
  const errors: string[] = []
  const entries = Object.entries(given).map(([key, value]) => ({ path: '/c/web.json', key, value }))
  return { ...readDefinitions(entries, rules, errors), errors }
}

function readHcl(text: string) {
  const files: ParsedFiles = { values: new Map(), definitions: [], unsupported: new Map(), encodingErrors: [] }
  const [errors, warnings]: [string[], string[]] = [[], []]
  readTextInto(files, { path: 'web.hcl', text, format: 'hcl' }, errors)
  const { services, checks } = readDefinitions(files.definitions, off, errors, warnings)
  assert.deepEqual(errors, [])
  return { services: services.map(({ service }) => service), checks, warnings }
}

describe('services and checks in configuration files', () => {
  it('may have a list of one port, a socket and a locality', () => {
    const { services } = readHcl(`services = [
      { name = "web", ports = [{ name = "http", port = 80 }] },
      { name = "db", socket_path = "/run/db.sock", locality = { region = "eu", zone = "eu-1" } },
    ]`)
    const [web, db] = services
    assert.deepEqual([web?.port, web?.ports], [80, [{ name: 'http', port: 80, isDefault: true }]])
    assert.deepEqual([db?.socketPath, db?.locality], ['/run/db.sock', { region: 'eu', zone: 'eu-1' }])
  })

  it('start with a warning where the API refuses what an agent can run with', () => {
    const { services, checks, warnings } = readHcl(`
      service = { name = "web", ports = [{ name = "a", port = 80 }, { name = "b", port = 81 }] }
      check = { name = "c", ttl = "1h", failures_before_warning = 2 }`)
    assert.deepEqual([services.length, checks.length], [1, 1])
    assert.equal(warnings.length, 2)
    matchSnapshot(warnings.sort())
  })

  it('are registered without their mesh, and a proxy is left out with its checks', () => {
    const { services, checks, warnings } = readHcl(`services = [
      { name = "web", connect = { sidecar_service = {} }, proxy = { mode = "direct" } },
      { name = "side", kind = "connect-proxy", proxy = { destination_service_name = "web" } },
    ]
    checks = [{ name = "a", ttl = "1s", service_id = "side" }, { name = "b", ttl = "1s" }]`)
    assert.deepEqual(
      [...services, ...checks].map(({ id }) => id),
      ['web', 'b'],
    )
    assert.equal(warnings.length, 3)
    matchSnapshot(warnings)
  })

  it('have the fields of newer clients, as registrations over HTTP', () => {
    const check = {
      ...{ h2ping: 'x:1', h2ping_use_tls: true, tcp_use_tls: false, tls_server_name: 'web.example' },
      ...{ interval: '10s', failures_before_warning: 1, failures_before_critical: 2 },
    }
    const { services, errors } = read({
      service: { name: 'web', ports: [{ name: 'http', port: 80, default: true }], check },
    })
    assert.deepEqual(errors, [])
    const over = { Name: 'web', Ports: [{ Name: 'http', Port: 80, Default: true }], Check: check }
    assert.deepEqual(services, [serviceRegistration(over)])
    assert.equal(services[0]?.service.port, 80)
  })

  it('are read in snake_case and in CamelCase, alone and as lists', () => {
    const snake = {
      id: 'web1',
      name: 'web',
      tags: ['a'],
      meta: { k: 'v' },
      port: 80,
      address: '10.0.0.1',
      tagged_addresses: { my_lan: { address: '10.0.0.2', port: 81 } },
      enable_tag_override: true,
      weights: { passing: 5, warning: 2 },
      token: 't',
      checks: [{ http: 'http://x', interval: '10s', deregister_critical_service_after: '2m', tls_skip_verify: true }],
    }
    const camel = {
      ID: 'web1',
      Name: 'web',
      Tags: ['a'],
      Meta: { k: 'v' },
      Port: 80,
      Address: '10.0.0.1',
      TaggedAddresses: { my_lan: { Address: '10.0.0.2', Port: 81 } },
      EnableTagOverride: true,
      Weights: { Passing: 5, Warning: 2 },
      Token: 't',
      Checks: [{ HTTP: 'http://x', Interval: '10s', DeregisterCriticalServiceAfter: '2m', TLSSkipVerify: true }],
    }
    const one = read({ service: snake })
    assert.deepEqual(one.errors, [])
    assert.deepEqual(read({ service: camel }), one)
    assert.deepEqual(read({ services: [snake] }), one)
    const [{ service, checks } = assert.fail()] = one.services
    assert.deepEqual([service.id, service.port, service.weights], ['web1', 80, { passing: 5, warning: 2 }])
    assert.deepEqual(service.taggedAddresses?.my_lan, { address: '10.0.0.2', port: 81 })
    assert.partialDeepStrictEqual(checks[0], { id: 'service:web1', serviceId: 'web1', deregisterServiceAfter: 120_000 })
    const both = read({
      check: { name: 'a', ttl: '1s', notes: null },
      checks: [{ id: 'b', name: 'b', tcp: 'h:1', interval: '1s', service_id: 's' }],
    })
    assert.deepEqual(both.errors, [])
    assert.deepEqual(
      both.checks.map(({ id, serviceId }) => [id, serviceId]),
      [
        ['a', ''],
        ['b', 's'],
      ],
    )
  })

  it('with programs are refused unless those of files are allowed', () => {
    const given = { check: { name: 'a', args: ['true'], interval: '1s' } }
    assert.deepEqual(read(given).errors, [
      'failed to parse /c/web.json: check ("a"): Scripts are disabled on this agent; to enable, configure ' +
        "'enable_script_checks' or 'enable_local_script_checks' to true",
    ])
    assert.equal(read(given, { files: true, remote: false }).checks[0]?.how.type, 'script')
  })

  const wrong: [given: Record<string, unknown>, count: number][] = [
    [{ service: 5 }, 1],
    [{ service: { name: 'w', port: '80', taggs: [], tags: 'a', weights: { passing: true } } }, 4],
    [{ services: [{ name: 'a' }, { name: 'b', check: { ttl: 10 }, checks: {} }] }, 2],
    [{ services: [{ name: 'b', Checks: [{ ttl: '1s' }, { header: { a: 'b' } }] }] }, 1],
    [{ check: { name: 'c', http: 'http://a', header: { Authorization: 'Bearer s3cr3t' } } }, 1],
    [{ service: { port: 1 } }, 1],
    [{ service: { name: 'w', address: '0.0.0.0' } }, 1],
    [{ check: { name: 'c', ttl: '1d' } }, 1],
    [{ checks: [{ name: 'c', http: 'x' }] }, 1],
    [{ service: { name: 'w', tagged_addresses: { lan: { prt: 1 } } } }, 1],
  ]
  for (const [given, count] of wrong) {
    it(`reports the mistake in ${JSON.stringify(given)}`, () => {
      const { errors } = read(given)
      assert.equal(errors.length, count)
      assert.doesNotMatch(errors.join(), /s3cr3t/)
      matchSnapshot(errors)
    })
  }
})
