import assert from 'node:assert/strict'
import type { ComposeProject } from './compose-project.ts'
import { dataOf, parentPathsOf, projectMountsOf } from './project-data.ts'

const bind = (source: string, read_only = false) => ({ type: 'bind', source, target: '/mnt', read_only })
const volume = (source: string) => ({ type: 'volume', source, target: '/mnt' })

const project: ComposeProject = {
  name: 'shop',
  services: {
    db: {
      volumes: [volume('rows'), volume('disk'), volume(''), bind('/srv/shop/dumps/'), bind('/etc/localtime')],
      secrets: [{ source: 'password' }, { source: 'token' }],
    },
    web: {
      volumes: [
        bind('/srv/shop/dumps/latest', true),
        bind('/srv/shop/nginx.conf', true),
        bind('/srv/shared.conf', true),
        bind('/srv/shop2'),
        bind('/etc/ssl', true),
        volume('rows'),
      ],
      configs: [{ source: 'site' }],
    },
  },
  volumes: { rows: { name: 'rows' }, disk: { driver_opts: { type: 'none', o: 'bind', device: '/mnt/disk' } } },
  secrets: { password: { file: '/srv/shop2/password' }, token: {} },
  configs: { site: { file: '/srv/shop/site.conf' } },
}

describe('the data of a project', () => {
  it('is its named volumes, its writable mounts and the mounts that overlap with a writable mount', () => {
    assert.deepEqual(
      dataOf(project, '/srv/shop').map(({ key, services }) => `${key} ${services}`),
      [
        'volume:rows db,web',
        'volume:shop_disk db',
        'path:/mnt/disk db',
        'project:dumps db',
        'project:dumps/latest web',
        'path:/srv/shop2 web',
      ],
    )
  })

  it('can be the project directory, also below a system path', () => {
    assert.deepEqual(dataOf({ name: 'app', services: { app: { volumes: [bind('/run/app')] } } }, '/run/app'), [
      { key: 'project:.', kind: 'project', name: '.', services: ['app'] },
    ])
  })
})

describe('the project mounts of a service', () => {
  it('are the paths in the project directory and the files of configs and secrets', () => {
    assert.deepEqual(projectMountsOf(project, '/srv/shop', 'db'), [
      { path: 'dumps', isData: true },
      { path: '../shop2/password', isData: false, isSecret: true },
    ])
    assert.deepEqual(projectMountsOf(project, '/srv/shop', 'web'), [
      { path: 'dumps/latest', isData: true },
      { path: 'nginx.conf', isData: false },
      { path: 'site.conf', isData: false, isSecret: true },
    ])
  })

  it('include a path outside of the directory only if it is relative and read-only', () => {
    const volumes = [bind('./../shared.conf', true), bind('../shop2'), bind('/etc/ssl', true)]
    const parentPaths = parentPathsOf({ name: 'shop', services: { web: { volumes } } }, '/srv/shop')
    assert.deepEqual(
      projectMountsOf({ ...project, parentPaths }, '/srv/shop', 'web').filter(({ path }) => path.startsWith('..')),
      [{ path: '../shared.conf', isData: false }],
    )
  })
})
