import assert from 'node:assert/strict'
import type { DataItem } from '../data/data-items.ts'
import { FreezeInterrupted, type Freezer } from '../data/freezer.ts'
import type { RecoveryContext } from '../host/context.ts'
import { RoundPauses } from './round-pauses.ts'

describe('a pause whose container has stopped before Docker knows of that', () => {
  const stopped = new FreezeInterrupted('db has stopped during the copy')
  function whileQuiet(isBrief: boolean): Promise<boolean> {
    const Mounts = [{ Type: 'bind', Source: '/srv/db', RW: true }]
    const containers = {
      list: async () => [{ Id: 'db', Labels: {}, Mounts }],
      find: async (Id: string) => ({ Id, State: { Status: 'running' } }),
    }
    const context = { root: '', engine: { containers, info: async () => ({ DockerRootDir: '/var/lib/docker' }) } }
    const freezer: Pick<Freezer, 'whileFrozen'> = { whileFrozen: () => Promise.reject(stopped) }
    const pauses = new RoundPauses(context as unknown as RecoveryContext, freezer as Freezer)
    const items = [{ place: { path: '/srv/db' }, source: '/srv/db' } as DataItem]
    return pauses.whileQuiet({ items, limit: 1000, isBrief, total: { pause: 0 } }, async () => {})
  }

  it('is repeated if it was brief', async () => {
    assert.equal(await whileQuiet(true), false)
  })

  it('reports the cause otherwise, as the last attempt of a round does', async () => {
    await assert.rejects(whileQuiet(false), stopped)
  })
})
