import assert from 'node:assert/strict'
import { emptyProjectRecord, type ProjectRecord, type ServiceRecord } from '../model/project-record.ts'
import { migratedProject } from './project-records.ts'

describe('a stored project record', () => {
  const service: ServiceRecord = { replicas: {}, volumes: [], paths: {} }
  const Labels = {
    'com.docker.compose.project': 'shop',
    'com.docker.compose.service': 'web',
    'com.docker.compose.oneoff': 'False',
    'com.docker.compose.project.working_dir': '/home/shop',
  }
  const recordWith = (services: ProjectRecord['services']): ProjectRecord => ({
    ...emptyProjectRecord(),
    services,
    containers: [{ host: 'host1', Id: 'a', Names: ['/shop-web-1'], Image: 'web', Created: 1, Labels }],
  })

  it('gets the directory of its containers if it has none', () => {
    const located = { ...service, directory: '/home/shop' }
    assert.deepEqual(
      migratedProject({ format: 1, ...recordWith({ web: service, db: service }) }),
      recordWith({ web: located, db: located }),
    )
  })

  it('gets that directory for the data of a service that has lost its containers', () => {
    const web = { ...service, directory: '/home/shop' }
    const db = { ...service, volumes: ['shop_rows'] }
    assert.deepEqual(
      migratedProject({ format: 1, ...recordWith({ web, db }) }),
      recordWith({ web, db: { ...db, directory: '/home/shop' } }),
    )
  })

  it('gives no directory to a service that has yet to be deployed', () => {
    const record = recordWith({ web: { ...service, directory: '/home/shop' }, db: service })
    assert.deepEqual(migratedProject({ format: 3, ...record }), record)
  })
})
