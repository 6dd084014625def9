import assert from 'node:assert/strict'
import type { ContainerDetails, ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { hostnameToKeep, keepHostname } from './hostnames.ts'

const requestWith = (settings: Partial<ContainerRequest>): ContainerRequest => ({
  Image: 'app',
  Labels: {},
  HostConfig: {},
  ...settings,
})

describe('a kept host name', () => {
  it("does not replace the user's host name", () => {
    const request = requestWith({ Hostname: 'www' })
    keepHostname(request, 'kept')
    assert.deepEqual(request, requestWith({ Hostname: 'www' }))
  })

  for (const HostConfig of [{ UTSMode: 'host' }, { NetworkMode: 'host' }, { NetworkMode: 'container:vpn' }])
    it(`is neither taken from nor given to a container with ${JSON.stringify(HostConfig)}`, () => {
      const details = { Config: { Hostname: 'shared', Labels: {} }, HostConfig } as unknown as ContainerDetails
      assert.equal(hostnameToKeep(details, []), undefined)
      const request = requestWith({ HostConfig })
      keepHostname(request, 'kept')
      assert.deepEqual(request, requestWith({ HostConfig }))
    })
})
