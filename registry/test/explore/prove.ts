/**
 * Proves the promises for bounds with too many states to visit one by one. States with equal servers and equal memory
 * are merged into a set. The set has all messages that were sent on any path to one of its states. More messages never
 * make anything impossible (`places.ts`), so every step from one of the states is possible from the set, and maybe
 * more. So if no promise breaks here, none breaks in any state. If one does, there may be no single path to it;
 * `explore` decides that.
 *
 * The search ends because there are finitely many messages. The result does not depend on the order of the steps: it is
 * the smallest collection that contains the start and is closed under steps. A last pass, which adds nothing, confirms
 * that and counts the steps.
 */
import { type Bounds, describeChoice, describeState, Model, type ModelOptions, type State } from './model.ts'
import { States } from './tables.ts'

export interface Proof {
  /** The number of sets: servers, memory, and remaining bounds. */
  sets: number
  /** The number of steps from all of them. */
  steps: number
  hosts: number
  messages: number
  reactions: number
  /** The number of visits to sets. */
  turns: number
  completed: boolean
  failure: { error: Error; where: string[] } | undefined
}

export interface ProofOptions extends ModelOptions {
  /** Called now and then with the number of sets, and of those that must be visited (again). */
  onProgress?: (turns: number, sets: number, open: number) => void
}

export function prove(bounds: Partial<Bounds>, options: ProofOptions = {}): Proof {
  const { onProgress = () => {} } = options
  const model = new Model(bounds, options)
  const { places } = model
  /** The numbers of three servers, and for each such triple their places. */
  const keys = new States()
  const sets: State[] = []
  const waiting: boolean[] = []
  let [open, nextOpen]: [number[], number[]] = [[], []]
  let turns = 0

  /** Returns whether this adds anything. */
  const take = (state: State): boolean => {
    let isNew = false
    for (const [one, two, three, rest] of model.canonicalServers(state)) {
      const number = keys.add(places.hostAt(one).number, places.hostAt(two).number, places.hostAt(three).number, rest)
      if (number >= 0) {
        sets.push([one, two, three, rest])
        model.check([one, two, three, rest])
        nextOpen.push(number)
        waiting.push(true)
        isNew = true
        continue
      }
      const held = sets[~number] as State
      const joined: State = [
        places.joined(held[0], one),
        places.joined(held[1], two),
        places.joined(held[2], three),
        rest,
      ]
      if (joined[0] === held[0] && joined[1] === held[1] && joined[2] === held[2]) continue
      sets[~number] = joined
      isNew = true
      if (waiting[~number]) continue
      waiting[~number] = true
      nextOpen.push(~number)
    }
    return isNew
  }

  let steps = 0
  const told = (completed: boolean, failure?: Proof['failure']): Proof => ({
    sets: sets.length,
    steps,
    hosts: model.hosts.all.length,
    messages: model.hosts.messages.length,
    reactions: model.hosts.reactions,
    turns,
    completed,
    failure,
  })
  /** Returns the broken promise, if any. */
  const turn = (number: number): Proof['failure'] => {
    const state = sets[number] as State
    for (const choice of model.choices(state)) {
      steps++
      try {
        take(model.after(state, choice))
      } catch (error) {
        return { error: error as Error, where: [...describeState(model, state), describeChoice(model, choice)] }
      }
    }
    return undefined
  }

  take(model.beginning())
  while (nextOpen.length > 0) {
    ;[open, nextOpen] = [nextOpen, []]
    for (const number of open) {
      waiting[number] = false
      if (turns % 10_000 === 0) onProgress(turns, sets.length, nextOpen.length)
      turns++
      const failure = turn(number)
      if (failure !== undefined) return told(false, failure)
    }
  }
  steps = 0
  for (let number = 0; number < sets.length; number++) {
    const failure = turn(number)
    if (failure !== undefined) return told(false, failure)
  }
  return told(nextOpen.length === 0)
}
