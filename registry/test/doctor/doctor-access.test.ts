/** `registry doctor` in a cluster that becomes protected. It has a host of its own, since there is no way back. */
import assert from 'node:assert/strict'
import { expectCured, freshAfterFailure } from './cure.ts'
import { type TrialHost, trialHosts } from './trial-host.ts'

describe('doctor in a cluster that has become protected', () => {
  let host: TrialHost
  freshAfterFailure(async () => {
    const { hosts, down } = await trialHosts(1)
    host = hosts[0] as TrialHost
    await host.run('start-agent')
    return down
  })

  it('says that it is still open, until it requires tokens', async () => {
    await expectCured(host, {
      title: 'still open',
      broken: `registry secure | sed -n 's/^Management token.*: //p' >management`,
      shell: 'export CONSUL_HTTP_TOKEN=$(cat management)',
      says: [['host', 'registry secure -require-tokens']],
      cure: 'typed',
    })
    assert.match((await host.run('registry kv put a b')).output, /Permission denied/)
  })
})
