import assert from 'node:assert/strict'
import { hostnameLabel, mountsLabel } from 'rollcall-core/model/labels'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { notesLabelOf } from 'rollcall-core/model/service-notes'
import { copyRequest } from './copy-request.ts'
import type { Original } from './original.ts'

const [id, otherId, copyId] = ['a', 'b', 'c'].map((digit) => digit.repeat(64)) as [string, string, string]
const [mac, address] = ['02:42:0a:00:00:05', '10.216.0.5']
const endpoint = { Aliases: ['web', id.slice(0, 12)], MacAddress: mac, IPAMConfig: { IPv4Address: address } }

function copy(service: ComposeService, { Hostname = id.slice(0, 12), ...details }: Record<string, unknown> = {}) {
  const Labels = { [mountsLabel]: '[]', ...notesLabelOf({ name: 'shop', services: { web: service } }, 'web') }
  const inspection = {
    ...{ Id: id, Config: { Image: 'app', Hostname, MacAddress: mac, Labels }, HostConfig: {} },
    ...{ NetworkSettings: { Networks: { back: { ...endpoint, NetworkID: 'n1', IPAddress: address } } }, ...details },
  }
  const request = copyRequest({ details: inspection } as unknown as Original, new Map([[otherId, copyId]]))
  return JSON.parse(JSON.stringify(request))
}

describe('copyRequest', () => {
  it('leaves out the hostname, the aliases and the addresses that were generated', () => {
    const { Hostname, MacAddress, NetworkingConfig } = copy({})
    assert.deepEqual([Hostname, MacAddress], [undefined, undefined])
    assert.deepEqual(NetworkingConfig.EndpointsConfig, { back: { Aliases: ['web'] } })
  })

  it('leaves out a hostname that the container has kept, also as an alias', () => {
    const Config = { Image: 'app', Hostname: 'kept', Labels: { [hostnameLabel]: 'kept' } }
    const NetworkSettings = { Networks: { back: { Aliases: ['web', 'kept'] } } }
    const { Hostname, NetworkingConfig } = copy({}, { Config, NetworkSettings })
    assert.deepEqual([Hostname, NetworkingConfig.EndpointsConfig], [undefined, { back: { Aliases: ['web'] } }])
  })

  it('keeps the hostname and the addresses that the file sets', () => {
    const service = { mac_address: mac.toUpperCase(), networks: { back: { ipv4_address: address } } }
    const { Hostname, NetworkingConfig } = copy(service, { Hostname: 'www' })
    assert.equal(Hostname, 'www')
    assert.deepEqual(NetworkingConfig.EndpointsConfig, { back: { ...endpoint, Aliases: ['web'] } })
  })

  it('shares the network of the copy of its companion, without the hostname that comes with that network', () => {
    const { Hostname, HostConfig } = copy({}, { Hostname: 'vpn', HostConfig: { NetworkMode: `container:${otherId}` } })
    assert.deepEqual([Hostname, HostConfig.NetworkMode], [undefined, `container:${copyId}`])
  })

  it('mounts an anonymous volume by its name', () => {
    const { HostConfig } = copy({}, { Mounts: [{ Type: 'volume', Name: otherId, Destination: '/data', RW: true }] })
    assert.deepEqual(HostConfig.Mounts, [{ Type: 'volume', Source: otherId, Target: '/data', ReadOnly: false }])
  })
})
