import type { ClusterProblemShape, ProjectOutcomeShape } from './shapes.js'
export declare const problemText: (problem: ClusterProblemShape) => string[]
export declare function wrappedProblem({ Title, Detail, Table, Next }: ClusterProblemShape, width: number): string[]
export declare function outcomeCells(projects: readonly ProjectOutcomeShape[]): string[][]
export declare const outcomeSentence: ({ Name, State, LostWrites }: ProjectOutcomeShape) => string
