import assert from 'node:assert/strict'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { isIsolated, isolate, ownVolumes } from './isolation.ts'

const volumes = ownVolumes('copy', new Map([['shop_rows', 'rows']]), String)

function specificationOf(service: string, fields: object): ContainerSpecification {
  const Labels = {
    'com.docker.compose.project': 'shop',
    'com.docker.compose.service': service,
    'com.docker.compose.oneoff': 'False',
    'com.docker.compose.project.working_dir': '/home/shop',
  }
  const request = { Image: 'app', Labels, HostConfig: {}, ...fields }
  return { name: `shop-${service}-1`, request, projectMounts: [], images: [], injectedFiles: [] } as never
}

function isolated(fields: object): ContainerRequest {
  const originals = new Map([
    ['db', specificationOf('db', {})],
    ['web', specificationOf('web', fields)],
  ])
  return isolate('web', originals, { clone: 'copy', volumes, readablePaths: ['/srv/certs'] }).request
}

describe('the container of a clone', () => {
  it('keeps its aliases in one network, and loses its addresses and its links to other projects', () => {
    const EndpointsConfig = {
      shop_default: {
        Aliases: ['www'],
        IPAMConfig: { IPv4Address: '172.20.0.5' },
        Links: ['shop-db-1:sql', 'mail:mail'],
      },
      rollcall: { Aliases: ['api'] },
    }
    const request = isolated({ HostConfig: { NetworkMode: 'shop_default' }, NetworkingConfig: { EndpointsConfig } })
    assert.deepEqual(request.NetworkingConfig?.EndpointsConfig, {
      'copy_isolated-clone': { Aliases: ['web', 'shop-web-1', 'copy-web-1', 'www', 'api'], Links: ['copy-db-1:sql'] },
    })
    assert.equal(isIsolated(request, 'copy'), true)
    assert.equal(isIsolated(request, 'other'), false)
  })

  it("shares only the namespaces and volumes of the clone's containers", () => {
    const { HostConfig } = isolated({ HostConfig: { PidMode: 'container:shop-db-1', VolumesFrom: ['shop-db-1:ro'] } })
    assert.equal(HostConfig.PidMode, 'container:copy-db-1')
    assert.deepEqual(HostConfig.VolumesFrom, ['copy-db-1:ro'])
  })

  it('mounts its own data, and the permitted paths read-only', () => {
    const Binds = ['shop_rows:/rows:rw', '/srv/mail:/mail', '/srv/certs:/certs:rw']
    assert.deepEqual(isolated({ HostConfig: { Binds } }).HostConfig.Binds, [
      'copy_rows:/rows:rw',
      '/home/shop/host-paths/srv/mail:/mail',
      '/srv/certs:/certs:ro',
    ])
  })

  it("loses the options that would create production's share again", () => {
    const VolumeOptions = { DriverConfig: { Name: 'local', Options: { type: 'nfs' } } }
    const Mounts = [{ Type: 'volume', Source: 'shop_rows', Target: '/rows', VolumeOptions }]
    assert.deepEqual(isolated({ HostConfig: { Mounts } }).HostConfig.Mounts, [
      { Type: 'volume', Source: 'copy_rows', Target: '/rows', VolumeOptions: {} },
    ])
  })

  it("sends no log to production's collector", () => {
    assert.equal(isolated({ HostConfig: { LogConfig: { Type: 'gelf' } } }).HostConfig.LogConfig?.Type, 'json-file')
  })
})

describe('the volumes of a clone', () => {
  it('differ even if two volumes have the same key', () => {
    const keys = new Map([
      ['rows', 'rows'],
      ['shop_rows', 'rows'],
    ])
    assert.deepEqual(
      [...ownVolumes('copy', keys, String).values()].map(({ Name }) => Name),
      ['copy_rows', 'copy_rows-1'],
    )
  })
})
