import assert from 'node:assert/strict'
import { checkRegistration, serviceRegistration } from './registration.ts'

describe('registrations of newer clients', () => {
  const howOf = (fields: object) => checkRegistration({ Name: 'c', Interval: '10s', Timeout: '1s', ...fields }).how
  const times = { interval: 10_000, timeout: 1_000 }

  it('name what the certificate of a server must have', () => {
    for (const target of [
      { HTTP: 'https://10.0.0.1/' },
      { GRPC: '10.0.0.1:1' },
      { TCP: '10.0.0.1:1', TCPUseTLS: true },
    ]) {
      assert.equal(
        (howOf({ ...target, TLSServerName: 'web.example' }) as { tlsServerName?: string }).tlsServerName,
        'web.example',
      )
      assert.equal('tlsServerName' in howOf(target), false)
    }
  })

  it('ask for TLS and for a ping of HTTP/2 as options of a TCP check', () => {
    const tcp = { type: 'tcp', target: 'x:1', ...times }
    assert.deepEqual(howOf({ TCP: 'x:1' }), tcp)
    assert.deepEqual(howOf({ TCP: 'x:1', TCPUseTLS: true, TLSSkipVerify: true }), {
      ...tcp,
      tls: true,
      tlsSkipVerify: true,
    })
    assert.deepEqual(howOf({ H2PING: 'x:1' }), { ...tcp, http2: true, tls: true, tlsSkipVerify: false })
    assert.deepEqual(howOf({ H2PING: 'x:1', H2PingUseTLS: false }), { ...tcp, http2: true })
    // Clients send an empty check like this.
    assert.deepEqual(serviceRegistration({ Name: 'w', Check: { H2PING: '', H2PingUseTLS: false } }).checks, [])
  })

  it('say after how many failures a check warns', () => {
    const check = { Name: 'c', TTL: '10s', FailuresBeforeCritical: 3 }
    assert.equal(
      checkRegistration({ ...check, FailuresBeforeWarning: 2, FailuresBeforeCritical: 2 }).failuresBeforeWarning,
      2,
    )
    assert.equal('failuresBeforeWarning' in checkRegistration(check), false)
  })

  it('give several ports, of which the default one counts', () => {
    const portOf = (fields: object) => serviceRegistration({ Name: 'w', ...fields }).service.port
    const http = { Name: 'http', Port: 8080 }
    const admin = { Name: 'admin', Port: 9090 }
    assert.equal(portOf({ Ports: [admin, { ...http, Default: true }] }), 8080)
    assert.equal(portOf({ Ports: [http] }), 8080)
    assert.equal(portOf({ Port: 80, Ports: [http, admin] }), 80)
    assert.equal(portOf({ Ports: [] }), 0)
    for (const ports of [
      [http, admin],
      [
        { ...http, Default: true },
        { ...admin, Default: true },
      ],
      [{ Name: 'http' }],
    ]) {
      assert.throws(() => portOf({ Ports: ports }), { name: 'BadRequest', message: /Ports.*\bhttp:/ })
    }
  })
})
