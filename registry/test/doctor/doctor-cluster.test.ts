/** As `doctor.test.ts`, for faults between hosts. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { unservedTitle } from '../../src/cli/unserved-agent.ts'
import { expectCured, expectWell, freshAfterFailure } from './cure.ts'
import { clusterFaults } from './faults.ts'
import { type TrialHost, trialHosts } from './trial-host.ts'

describe('doctor names what is wrong in a cluster, and how to cure it', () => {
  let hosts: TrialHost[]
  freshAfterFailure(async () => {
    const others = ['10.0.81.1', '10.0.81.2', '10.0.81.3']
    const started = await trialHosts(4, { bootstrap_expect: 3, retry_join: others, retry_interval: '1s' })
    hosts = started.hosts
    await Promise.all(hosts.slice(0, 3).map((host) => host.run('start-agent')))
    await expectWell(hosts[0] as TrialHost, 'registry doctor')
    return started.down
  })

  for (const { hosts: broken, ...fault } of clusterFaults) {
    it(fault.title, () =>
      expectCured(
        hosts[0] as TrialHost,
        fault,
        broken.map((number) => hosts[number - 1] as TrialHost),
      ),
    )
  }
})

describe('an agent with access control that starts before its server', () => {
  const secret = '6f1c2d7e-5a41-4b0e-9c38-2d6e8f0a7b15'
  let hosts: TrialHost[]
  freshAfterFailure(async () => {
    const acl = { enabled: true, default_policy: 'deny', tokens: { initial_management: secret, agent: secret } }
    const started = await trialHosts(2, { acl, retry_interval: '1s' })
    hosts = started.hosts
    return started.down
  })

  it('is no other program: status and doctor say that it runs, and what it tries', async () => {
    const [server, client] = hosts as [TrialHost, TrialHost]
    const typed = (command: string) => client.run(`CONSUL_HTTP_TOKEN=${secret} registry ${command}`)
    client.write('conf/site.json', JSON.stringify({ server: false, retry_join: [server.address] }))
    await client.run('start-agent')
    const status = await until('a failed attempt', async () => {
      const found = await typed('status')
      return /connection\srefused/.test(found.output) ? found : undefined
    })
    assert.equal(status.code, 2)
    assertMentions(status.output, unservedTitle)
    assert.doesNotMatch(status.output, /10\.0\.81/)
    const { output } = await typed('doctor')
    const [finding, advice, summary] = output.split('\n')
    assertMentions(finding, /^error +agent /, unservedTitle)
    assertMentions(advice, 'connection refused', '-retry-join', '10.0.81.1')
    assertMentions(summary, 1, 12)
    await server.run('start-agent -bootstrap-expect=1')
    await until('no problem', async () => (await typed('status')).code === 0)
  })
})
