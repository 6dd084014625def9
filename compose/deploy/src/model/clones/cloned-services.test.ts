import assert from 'node:assert/strict'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { mentioning } from '../../../../../test/mentions.ts'
import { chooseServices } from './cloned-services.ts'

function choose(hostConfigs: Record<string, object>, named: string[] = []): ReturnType<typeof chooseServices> {
  const specifications = Object.entries(hostConfigs).map(([service, HostConfig]): [string, ContainerSpecification] => {
    const Labels = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': service }
    const request = { Image: 'app', Labels: { ...Labels, 'com.docker.compose.oneoff': 'False' }, HostConfig }
    return [service, { name: `shop-${service}-1`, request, projectMounts: [], images: [], injectedFiles: [] } as never]
  })
  return chooseServices('shop', new Map(specifications), named)
}

describe('the services of a clone', () => {
  const needsOfHost = [
    { NetworkMode: 'host' },
    { PidMode: 'host' },
    { IpcMode: 'host' },
    { Privileged: true },
    { Devices: [{ PathOnHost: '/dev/dri' }] },
    { DeviceRequests: [{ Driver: 'nvidia' }] },
    { CapAdd: ['CAP_NET_ADMIN'] },
    { Binds: ['/:/host:ro'] },
    { Binds: ['/dev:/dev'] },
    { Binds: ['/opt/agent/agent.sock:/agent.sock'] },
    { Binds: ['/var/run/postgresql:/var/run/postgresql:ro'] },
    { Binds: ['/var/lib/mysql:/sockets:ro'] },
    { Mounts: [{ Type: 'bind', Source: '/var/run/docker.sock', Target: '/docker.sock' }] },
    { NetworkMode: 'container:vpn' },
    { VolumesFrom: ['other-db-1:ro'] },
  ]
  for (const web of needsOfHost)
    it(`lack a service with ${JSON.stringify(web)}`, () => assert.deepEqual(choose({ db: {}, web }).services, ['db']))

  for (const web of [
    { Binds: ['/etc/localtime:/etc/localtime'] },
    { Binds: ['/srv/shop:/data'] },
    { CapAdd: ['CHOWN'] },
  ])
    it(`include a service with ${JSON.stringify(web)}`, () => assert.deepEqual(choose({ web }).services, ['web']))

  it('lack a service in the network of a service that is left out', () => {
    const hostConfigs = { app: { NetworkMode: 'container:shop-vpn-1' }, db: {}, vpn: { CapAdd: ['NET_ADMIN'] } }
    assert.deepEqual(choose(hostConfigs).services, ['db'])
    assert.throws(() => choose(hostConfigs, ['app']), mentioning('app', 'shop-vpn-1'))
  })

  it('must not be none', () => {
    assert.throws(() => choose({ web: { Privileged: true } }), mentioning('no service', 'web'))
  })
})
