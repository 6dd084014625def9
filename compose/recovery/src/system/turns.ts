/**
 * Divides long synchronous work into turns, so that the worker's timers run meanwhile, including the limit of a pause. A brief pause takes
 * precedence: all other work waits at its next turn, because each turn in between would add to the pause.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as yieldToEvents } from 'node:timers/promises'
import type { Millis } from 'registry/model'

const turnMax: Millis = 10
/** Work that takes longer loses its precedence. */
const precedenceMax: Millis = 100
let turnStart: Millis = 0
/** Resolves when the current precedence ends. */
let precedence: Promise<void> | undefined
const ownPrecedence = new AsyncLocalStorage<Promise<void>>()

const mustWait = (): boolean => precedence !== undefined && precedence !== ownPrecedence.getStore()

/** Also ask this before each synchronous write, which a slow disk can block for long. */
export const isTurnOver = (): boolean => mustWait() || performance.now() - turnStart > turnMax

export async function nextTurn(): Promise<void> {
  do {
    if (mustWait()) await precedence
    await yieldToEvents()
  } while (mustWait())
  turnStart = performance.now()
}

/** Runs the work while other work waits at its next turn. Work that was already waiting gets a turn first, so that nothing starves. */
export async function withPrecedence<T>(work: () => Promise<T>): Promise<T> {
  do await nextTurn()
  while (mustWait())
  const { promise, resolve } = Promise.withResolvers<void>()
  const end = (): void => {
    if (precedence === promise) precedence = undefined
    resolve()
  }
  const timer = setTimeout(end, precedenceMax)
  precedence = promise
  try {
    return await ownPrecedence.run(promise, work)
  } finally {
    clearTimeout(timer)
    end()
  }
}
