import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { isTurnOver, nextTurn, withPrecedence } from './turns.ts'

describe('work with precedence', () => {
  let steps: string[]
  async function work(name: string, turns: number): Promise<void> {
    for (let turn = 0; turn < turns; turn++) {
      await nextTurn()
      steps.push(name)
    }
  }
  beforeEach(() => {
    steps = []
    mock.timers.enable({ apis: ['setTimeout'] })
  })
  afterEach(() => mock.timers.reset())

  it('makes other work wait at its next turn', async () => {
    await Promise.all([work('copy', 3), withPrecedence(() => work('pause', 3))])
    assert.deepEqual(steps, ['copy', 'pause', 'pause', 'pause', 'copy', 'copy'])
  })

  it('ends the turn of other work at once', async () => {
    const started = Promise.withResolvers<void>()
    const other = started.promise.then(isTurnOver)
    await withPrecedence(async () => {
      started.resolve()
      assert.equal(await other, true)
    })
  })

  it('runs alone, and gives waiting work a turn before the next such work', async () => {
    const pauses = async (): Promise<void> => {
      for (const name of ['first', 'second']) await withPrecedence(() => work(name, 2))
    }
    await Promise.all([pauses(), withPrecedence(() => work('other', 2)), work('copy', 1)])
    assert.deepEqual(steps, ['first', 'first', 'other', 'other', 'copy', 'second', 'second'])
  })

  it('loses its precedence when it takes long', async () => {
    const started = Promise.withResolvers<void>()
    const other = started.promise.then(() => work('copy', 2))
    await withPrecedence(async () => {
      started.resolve()
      await work('pause', 2)
      mock.timers.tick(100)
      await other
    })
    assert.deepEqual(steps, ['pause', 'pause', 'copy', 'copy'])
  })

  it('lets other work go on after a failure', async () => {
    await assert.rejects(withPrecedence(() => Promise.reject(new Error('failed'))))
    await work('copy', 1)
    assert.deepEqual(steps, ['copy'])
  })
})
