import assert from 'node:assert/strict'
import type { MovedContainer, MovedItem, MoveRecord } from 'rollcall-core/model/moves/move-record'
import type { Outcome } from 'rollcall-core/model/moves/steps'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import { concludeIn } from './concluded-record.ts'

/** `db` moves with `./data`, which stays in place in an adopted directory. `backup` and `report` have no containers. */
function concluded(outcome: Outcome, dataModes?: ProjectRecord['dataModes']): ProjectRecord {
  const move: MoveRecord = {
    ...{ id: 'ID', service: 'db', source: 'old', target: 'new', step: 'retiring' },
    containers: [{ id: '1', service: 'db', number: 1 } as MovedContainer],
    items: [{ manifests: {} } as MovedItem],
    volumes: ['rows'],
    paths: ['project:data'],
  }
  const services = {
    db: { replicas: { 1: 'new' }, volumes: ['rows'], paths: { 'project:data': ['old'] } },
    backup: { replicas: { 1: 'old' }, volumes: [], paths: { 'project:data/dumps': ['old'] } },
    report: { replicas: { 1: 'old' }, volumes: ['rows'], paths: {} },
    web: { replicas: { 1: 'old' }, volumes: [], paths: { 'path:/data': ['old'] } },
  }
  const record = { ...emptyProjectRecord(), services, adoptedDirectories: { old: '/srv/shop' }, move, dataModes }
  concludeIn(record, move, outcome)
  assert.equal('move' in record, false)
  return record
}

const hostsIn = ({ services }: ProjectRecord): string[] =>
  Object.values(services).map(({ replicas, paths }) => [replicas[1], ...Object.values(paths)].join(' '))

describe('the record after a move', () => {
  it('has the target for each service that shares the data, and disowns the adopted directory', () => {
    const record = concluded('moved')
    assert.deepEqual(hostsIn(record), ['new new', 'new new', 'new', 'old old'])
    assert.deepEqual([record.adoptedDirectories, record.outdatedDirectories], [{}, ['old']])
  })

  it('leaves a service on the source if it has only a shared volume in common', () => {
    assert.deepEqual(concluded('moved', { 'volume:rows': 'shared' }).services.report?.replicas, { 1: 'old' })
  })

  it('has the source again if the move is undone', () => {
    const record = concluded('undone')
    assert.deepEqual(hostsIn(record), ['old old', 'old old', 'old', 'old old'])
    assert.deepEqual([record.adoptedDirectories, record.outdatedDirectories], [{ old: '/srv/shop' }, undefined])
  })
})
