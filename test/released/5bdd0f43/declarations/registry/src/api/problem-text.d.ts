import type { ClusterProblemShape } from './shapes.js'
export declare function problemText({ Title, Detail, Next }: ClusterProblemShape): string[]
