import assert from 'node:assert/strict'
import { HostUnreachable } from '../errors.ts'
import { beginMove, type MoveActions, type Outcome, resumeMove, type Step } from './steps.ts'

/** `kill` also fails every later action of the same command. `after` lets the action take effect first. */
type Fault = { at: number; kind: 'kill' | 'error' | 'unreachable'; when: 'before' | 'after' }

/** Two hosts and a database that acknowledges a row whenever it runs. */
class World {
  step: Step | undefined
  outcome: Outcome | undefined
  source: 'running' | 'stopped' | 'removed' | 'retired' = 'running'
  target: 'absent' | 'created' | 'running' = 'absent'
  readonly rows: { source: number; staged?: number | undefined; target?: number } = { source: 0 }
  acknowledged = 0
  readonly taken: string[] = []

  /** One command. Begins the move, or resumes it. */
  async run(...faults: Fault[]): Promise<void> {
    let [count, isKilled] = [0, false]
    const violations: unknown[] = []
    const actions = Object.entries(this.#effects()).map(([name, effect]) => [
      name,
      async (argument: never) => {
        const fault = faults.find(({ at }) => at === count)
        count++
        if (isKilled) throw new Error('killed')
        let result: unknown
        try {
          if (fault?.when !== 'before') result = effect(argument)
          this.#write()
        } catch (error) {
          violations.push(error)
        }
        this.taken.push(name)
        isKilled = fault?.kind === 'kill'
        if (fault) throw fault.kind === 'unreachable' ? new HostUnreachable('host', 'cut') : new Error('failed')
        return result
      },
    ])
    const all: MoveActions = Object.fromEntries(actions)
    await (this.step ? resumeMove(all, this.step) : beginMove(all, () => {})).catch(() => {})
    assert.deepEqual(violations, [], JSON.stringify(faults))
  }

  #write(): void {
    assert.ok(this.source !== 'running' || this.target !== 'running', 'two databases run')
    const host = this.source === 'running' ? 'source' : this.target === 'running' ? 'target' : undefined
    if (host === undefined) return
    assert.equal(this.rows[host], this.acknowledged, `${host} lacks rows`)
    this.rows[host] = ++this.acknowledged
  }

  #effects() {
    const { rows } = this
    const during = (steps: Step[], effect: () => unknown) => () => {
      assert.ok(steps.includes(this.step as Step), `${this.step} is recorded instead of ${steps}`)
      return effect()
    }
    return {
      record: (step: Step) => Object.assign(this, { step }),
      conclude: (outcome: Outcome) => Object.assign(this, { outcome, step: undefined }),
      prepare: during(['preparing'], () => Object.assign(this, { target: 'created' })),
      copy: during(['copying'], () => {
        this.source = 'stopped'
        rows.staged = rows.source
      }),
      publish: during(['publishing'], () => rows.staged !== undefined && Object.assign(rows, { target: rows.staged })),
      start: during(['starting'], () => Object.assign(this, { target: 'running' })),
      removeOldContainers: during(['starting', 'retiring'], () => Object.assign(this, { source: 'removed' })),
      setAside: during(['starting', 'retiring'], () => {
        assert.notEqual(this.source, 'stopped')
        this.source = 'retired'
      }),
      restore: during(['restoring'], () => {
        assert.match(this.source, /stopped|running/)
        this.source = 'running'
      }),
      discard: during(['discarding'], () => {
        this.target = 'absent'
        rows.staged = undefined
      }),
    }
  }
}

const faults = Array.from({ length: 14 }, (_, at) =>
  (['kill', 'error', 'unreachable'] as const).flatMap((kind) =>
    (['before', 'after'] as const).map((when): Fault => ({ at, kind, when })),
  ),
).flat()

describe('the steps of a move', () => {
  it('run one database with all rows after any two faults, in one command or in two', async () => {
    const outcomes = new Set<unknown>()
    for (const first of faults)
      for (const second of faults)
        for (const commands of [[[first, second]], [[first], [second]]]) {
          const world = new World()
          for (const each of commands) if (world.outcome === undefined) await world.run(...each)
          if (world.outcome === undefined) await world.run()
          outcomes.add(`${world.outcome}: ${world.source}, ${world.target}, ${world.step}`)
        }
    assert.deepEqual([...outcomes].sort(), ['moved: retired, running, undefined', 'undone: running, absent, undefined'])
  })

  it('undo a failed copy in the same command', async () => {
    const world = new World()
    await world.run({ at: 3, kind: 'error', when: 'after' })
    assert.deepEqual([world.taken[3], world.outcome, world.source], ['copy', 'undone', 'running'])
  })

  it('start the target although the source is unreachable after the commit point', async () => {
    const world = new World()
    await world.run(...[7, 10].map((at): Fault => ({ at, kind: 'unreachable', when: 'before' })))
    assert.deepEqual([world.step, world.source, world.target], ['retiring', 'stopped', 'running'])
  })

  it('start the target although the old copy cannot be set aside', async () => {
    const world = new World()
    await world.run(...[8, 12].map((at): Fault => ({ at, kind: 'error', when: 'before' })))
    assert.deepEqual([world.step, world.source, world.target], ['retiring', 'removed', 'running'])
  })

  it('return to the source if the copy is lost before the target has started', async () => {
    const world = new World()
    await world.run({ at: 4, kind: 'kill', when: 'after' })
    assert.equal(world.step, 'publishing')
    world.rows.staged = undefined
    await world.run()
    assert.deepEqual([world.outcome, world.source], ['undone', 'running'])
  })
})
