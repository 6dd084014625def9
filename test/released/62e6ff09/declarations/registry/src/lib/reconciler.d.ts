import type { Random } from '../io/random.js'
import type { Millis } from '../model.js'
export interface ReconcilerOptions {
  work: () => Promise<void>
  every: Millis
  backOffMin: Millis
  backOffMax: Millis
  random: Pick<Random, 'fraction'>
  onFailure: (error: unknown, failures: number, backOff: Millis) => void
  onIdle?: () => void
}
export declare class Reconciler {
  constructor(options: ReconcilerOptions)
  get running(): boolean
  get failures(): number
  get dueAt(): Millis
  wake(): void
  retrySoon(): void
  tick(now: Millis): void
  stop(): Promise<void>
}
