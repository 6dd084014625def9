import assert from 'node:assert/strict'
import { shownCause, withoutSecrets } from './secrets.ts'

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
