import assert from 'node:assert/strict'
import { shownCause, shownText, shownUrl, withoutSecrets } from './secrets.ts'

describe('values that pages do not show', () => {
  const hash = 'traefik.http.middlewares.login.basicauth.users'
  const rule = 'traefik.http.routers.keycloak.rule=Host(`id`)'

  it('are those of Meta and tags whose names speak of a secret, and URLs with a password', () => {
    const meta = { db_password: 'a', dsn: 'postgres://app:b@db', region: 'eu' }
    assert.deepEqual(withoutSecrets({ meta, tags: ['blue', rule, `${hash}=admin:$apr1$c`] }), {
      meta: { db_password: '…', dsn: '…', region: 'eu' },
      tags: ['blue', rule, `${hash}=…`],
    })
  })

  it('are left out of events', () => {
    assert.equal(
      shownCause(`it runs; new tags blue, ${hash}=a:b, c:d, ${rule}`),
      `it runs; new tags blue, ${hash}=…, ${rule}`,
    )
    assert.equal(
      shownCause('HTTP GET http://web/health?token=abc&x=1: 500'),
      'HTTP GET http://web/health?token=…&x=1: 500',
    )
  })
})

describe('redacted text', () => {
  it('has no password, secret parameter, header or JSON field', () => {
    for (const [text, shown] of [
      ['HTTP GET http://mon:S@db:80/: 503', 'HTTP GET http://mon:***@db:80/: 503'],
      ['redis://:S@S@db and postgres://app:S/S@db', 'redis://:***@db and postgres://app:***@db'],
      ['cut short: http://mon:S…', 'cut short: http://mon:***…'],
      ['Get "http://db/?a=1&key=S&X-Amz-Signature=S": EOF', 'Get "http://db/?a=1&key=…&X-Amz-Signature=…": EOF'],
      ['HTTP GET http://db/?auth=S: 503', 'HTTP GET http://db/?auth=…: 503'],
      ['{"a":"Get \\"http://db/?key=S\\": EOF"}', '{"a":"Get \\"http://db/?key=…\\": EOF"}'],
      ['{"a":"\\"password=S\\S\\""}', '{"a":"\\"password=…\\""}'],
      ["http://mon:1)S'<S@db", 'http://mon:***@db'],
      ['host=db password=S port=1', 'host=db password=… port=1'],
      ['> Authorization: Bearer S\n> X-Api-Key: S\nok', '> Authorization: Bearer …\n> X-Api-Key: …\nok'],
      ['{"db_password": "S\\"S","Cookie":["S"],"a":"b"}', '{"db_password": "…","Cookie":["…"],"a":"b"}'],
    ] as const) {
      assert.equal(shownText(text), shown)
      assert.equal(shownText(shown), shown)
    }
    assert.equal(shownUrl('mon:S S@db/health'), 'mon:***@db/health')
  })

  it('keeps ports, user names and ordinary words', () => {
    for (const text of [
      'http://db:80/a@b, http://[::1]:80/a@b, tcp://db:2375,ssh://root@db:22',
      '{"url":"http://db:80","mail":"a@b"}',
      '{"url":"http://db","mail":"a@b"}',
      "{'url':'http://db:80','mail':'a@b'}",
      '<td>http://db</td><td>mail:a@b</td> <p>http://db:80<br>a@b',
      '[db](http://db:80)a@b, sqlserver://db:1433;user=a@b',
      'http://db/health?user=ann&users=3&keyspace=main&keycloak=up',
      'docker://nginx:1.25@sha256:0123',
      'invalid token: expired; key=app/a user=ann; authorization: denied',
    ])
      assert.equal(shownText(text), text)
  })
})
