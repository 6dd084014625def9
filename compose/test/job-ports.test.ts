/** A scheduled job that extends a service inherits its ports, but a run publishes no port. */
import assert from 'node:assert/strict'
import type { PlannedContainer } from 'rollcall-core/model/failover/failover-plan'
import { publishedPortsOf } from 'rollcall-core/model/failover/start-requirements'
import { ProjectBench } from './project-bench.ts'

const schedule = { 'rollcall.schedule': '@daily' }

describe('the ports of a scheduled job', function () {
  this.timeout(60_000)

  for (const labels of [{}, { 'rollcall.publish': '8320' }])
    it(`do not conflict with a service on the same host, with the labels ${JSON.stringify(labels)}`, async () => {
      const bench = new ProjectBench()
      try {
        const web = { volumes: ['files:/files'], labels, keys: { ports: [{ target: 80, published: '8320' }] } }
        const output = await bench.apply({ web, cron: { ...web, labels: { ...labels, ...schedule } } })
        assert.equal(bench.find('cron')?.host, bench.find('web')?.host)
        assert.doesNotMatch(output, /appear to cron/)
      } finally {
        bench.close()
      }
    })

  it('need not be free on a standby', () => {
    const portsWith = (Labels: Record<string, string>): number[] => {
      const request = { Image: 'app', Labels, HostConfig: { PortBindings: { '80/tcp': [{ HostPort: '8320' }] } } }
      return publishedPortsOf({ name: 'cron', request } as Partial<PlannedContainer> as PlannedContainer).map(
        ({ port }) => port,
      )
    }
    assert.deepEqual(portsWith({}), [8320])
    assert.deepEqual(portsWith(schedule), [])
  })
})
