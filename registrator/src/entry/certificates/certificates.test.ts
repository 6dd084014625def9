import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ServiceEntryShape } from 'registry/client'
import { freePort } from '../../../../test/free-port.ts'
import { challengeRelay } from '../challenge-relay.ts'
import { CertificateOrders } from './certificate-orders.ts'
import { type NameTarget, nameTarget } from './name-target.ts'
import { type OrderingRouter, orderingRouters } from './ordering-routers.ts'
import type { ServedCertificate } from './placeholders.ts'
import { RetrySchedule } from './retry-schedule.ts'

const minute = 60_000
const missing: NameTarget = { kind: 'elsewhere', addresses: [] }
const arrived: NameTarget = { kind: 'entry', addresses: ['192.0.2.1'] }
const unreachable: NameTarget = { kind: 'unreachable', addresses: ['192.0.2.1'] }

describe('the retries of an order that keeps failing', () => {
  /** @returns the minutes of the retries in the first ten hours */
  function retries(targetAt: (minutes: number) => NameTarget): number[] {
    const schedule = new RetrySchedule()
    const times: number[] = []
    for (let minutes = 0; minutes <= 600; minutes++)
      if (schedule.takeRetry([targetAt(minutes)], (times.at(-1) ?? 0) * minute, minutes * minute)) times.push(minutes)
    return times
  }

  it('are rare while the name is missing, or cannot be confirmed', () => {
    assert.deepEqual(
      retries(() => missing),
      [240, 480],
    )
    assert.deepEqual(
      retries(() => unreachable),
      [240, 480],
    )
  })

  it('are rare while another server responds, also at changing addresses', () =>
    assert.deepEqual(
      retries((minutes) => ({ kind: 'elsewhere', addresses: [`192.0.2.${minutes % 200}`] })),
      [240, 480],
    ))

  it('begin a minute after the name has arrived, and slow down', () =>
    assert.deepEqual(
      retries((minutes) => (minutes < 30 ? missing : arrived)),
      [31, 34, 49, 109, 349, 589],
    ))

  it('also begin for a new address that this host cannot reach', () =>
    assert.equal(retries((minutes) => (minutes < 30 ? missing : unreachable))[0], 31))

  it('begin again when the port opens', () => {
    const times = retries((minutes) => (minutes < 30 ? missing : minutes < 200 ? unreachable : arrived))
    assert.equal(
      times.find((minutes) => minutes >= 200),
      201,
    )
  })

  it("stay within Let's Encrypt's five failures an hour if the addresses keep changing", () => {
    const orders = [0, ...retries((minutes) => ({ kind: 'entry', addresses: [`192.0.2.${minutes % 200}`] }))]
    for (const start of orders)
      assert.ok(orders.filter((each) => each >= start && each < start + 60).length <= 5, `${orders}`)
  })
})

describe('the routers that order certificates', () => {
  const namesOf = (...labels: string[]): string[] => {
    const Tags = ['traefik.enable=true', ...labels.map((label) => `traefik.http.routers.${label}`)]
    return [...orderingRouters([{ Service: { Tags }, Checks: [] } as unknown as ServiceEntryShape]).keys()]
  }

  it('have all names of their rule, and no name of another router', () =>
    assert.deepEqual(
      namesOf('a.rule=Host(`www.a.test`) || Host(`A.test`)', 'b.rule=Host(`b.test`) && PathPrefix(`/b`)'),
      ['a.test,www.a.test', 'b.test'],
    ))

  it('have a resolver', () => {
    assert.deepEqual(namesOf('a.rule=Host(`a.test`)', 'a.tls=true'), [])
    assert.deepEqual(namesOf('a.rule=Host(`a.test`)', 'a.entrypoints=web'), [])
    assert.deepEqual(namesOf('a.rule=Host(`a.test`)', 'a.tls=true', 'a.tls.certResolver=letsencrypt'), ['a.test'])
  })

  it('have a domain name', () => {
    for (const name of ['192.0.2.1', 'a..test', 'a.test.', `${'a'.repeat(64)}.test`])
      assert.deepEqual(namesOf(`a.rule=Host(\`${name}\`)`), [], name)
  })
})

describe('an order', () => {
  function bench(changes: Partial<OrderingRouter> = {}) {
    const router: OrderingRouter = { names: ['a.test'], isReady: true, checkedUrl: 'https://a.test', ...changes }
    const traefik = { served: 'none' as ServedCertificate, hasRoute: true }
    let now = 0
    const orders = new CertificateOrders({
      clock: () => now,
      log() {},
      routers: async () => new Map([['a.test', router]]),
      servedCertificate: async () => traefik.served,
      hasRoute: async () => traefik.hasRoute,
      nameTarget: async () => missing,
    })
    async function isHeldAfter(seconds: number): Promise<boolean> {
      for (let second = 0; second < seconds; second++) {
        now += 1_000
        await orders.step()
      }
      return orders.heldNames.includes('a.test')
    }
    return { router, traefik, isHeldAfter }
  }

  it('is held back only after Traefik has loaded the router', async () => {
    const { router, traefik, isHeldAfter } = bench({ isReady: false })
    assert.equal(await isHeldAfter(100), false)
    router.isReady = true
    traefik.hasRoute = false
    assert.equal(await isHeldAfter(10), false)
    traefik.hasRoute = true
    assert.equal(await isHeldAfter(1), true)
  })

  it('is held back after a time if the site must get no request', async () => {
    const { isHeldAfter } = bench({ checkedUrl: undefined })
    assert.equal(await isHeldAfter(10), false)
    assert.equal(await isHeldAfter(20), true)
  })

  it("is not held back before Traefik has dropped a former process's placeholder, or without a handshake", async () => {
    for (const served of ['placeholder', 'unknown'] as const) {
      const { traefik, isHeldAfter } = bench()
      traefik.served = served
      assert.equal(await isHeldAfter(100), false, served)
    }
  })

  it('loses its placeholder when the certificate has come', async () => {
    const { traefik, isHeldAfter } = bench()
    assert.equal(await isHeldAfter(1), true)
    traefik.served = 'real'
    assert.equal(await isHeldAfter(15), false)
  })
})

describe('a name that only the host resolves', () => {
  async function kindAt(httpPort: number, addresses = ['127.0.0.1']): Promise<string> {
    const network = { nameServersOf: async () => [], addressesOf: async () => addresses, dnsPort: 0, httpPort }
    return (await nameTarget('a.test', network)).kind
  }

  async function kindWith(server: Server): Promise<string> {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return kindAt((server.address() as AddressInfo).port).finally(() => server.close())
  }

  it('leads to an entry host only if the relay responds', async () => {
    assert.equal(await kindWith(challengeRelay(() => [])), 'entry')
    assert.equal(await kindWith(createServer((_, response) => response.end('This domain is for sale'))), 'elsewhere')
    assert.equal(await kindAt(await freePort()), 'unreachable')
    assert.equal(await kindAt(await freePort(), []), 'elsewhere')
  })
})
