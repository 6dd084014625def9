export declare class BadPattern extends Error {
  name: string
}
export declare class PatternTooCostly extends Error {
  name: string
}
export interface Pattern {
  cost: number
  matches(text: string, effort?: Effort): boolean
}
export interface Captures {
  find(text: string, effort?: Effort): string[] | undefined
}
export interface Effort {
  left: number
}
export declare const effortMax = 10000000
export declare function compilePattern(text: string): Pattern
export declare function compileCaptures(text: string): Captures
