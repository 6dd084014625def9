import assert from 'node:assert/strict'
import { recordedInspectResponse } from '../../test/daemon-double.ts'
import { containerFromInspect, type InspectResponse } from './container.ts'

describe('containerOf', () => {
  it('one that is waited for without an end when it stops has all the time', () => {
    const inspected = recordedInspectResponse()
    const timeout = (StopTimeout: number | null) =>
      containerFromInspect({ ...inspected, Config: { ...inspected.Config, StopTimeout } }).stop.timeout
    assert.deepEqual([null, 0, 60, -1].map(timeout), [10_000, 0, 60_000, Number.POSITIVE_INFINITY])
  })

  it('has the same name in each phase of a replacement, also for templates', () => {
    const { name, phase, inspected } = containerFromInspect({
      ...recordedInspectResponse(),
      Name: '/web.rollcall-ready',
    })
    assert.deepEqual([name, phase, (inspected as InspectResponse).Name], ['web', 'ready', '/web'])
  })

  it('a port that is published at all addresses, of both families, is published once', () => {
    const wildcards = (HostPort: string) => ['0.0.0.0', '::'].map((HostIp) => ({ HostIp, HostPort }))
    const inspected: InspectResponse = {
      Id: 'a',
      Name: '/a',
      State: { Status: 'running', Running: true, ExitCode: 0 },
      Config: { Image: 'api' },
      HostConfig: {},
      NetworkSettings: { Ports: { '80/tcp': [...wildcards('8006'), ...wildcards('8005')] } },
    }
    assert.deepEqual(containerFromInspect(inspected).published[0]?.bindings, [
      { address: '', hostPort: 8005 },
      { address: '', hostPort: 8006 },
    ])
  })
})
