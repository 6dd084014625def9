export declare class Random {
  constructor(seed: number | readonly [number, number, number, number])
  word(): number
  fraction(): number
  between(from: number, to: number): number
  chance(probability: number): boolean
  pick<T>(items: readonly T[]): T | undefined
  shuffle<T>(items: readonly T[]): T[]
  uuid(): string
}
