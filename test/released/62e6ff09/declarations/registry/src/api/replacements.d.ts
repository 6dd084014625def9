export type Phase = 'starting' | 'ready' | 'stopping'
export declare const generationLabel = 'rollcall.generation'
export declare const generationOf: (labels: Record<string, string> | null | undefined) => number
export declare const nameInPhase: (name: string, phase: Phase) => string
export declare function splitPhase(containerName: string): {
  name: string
  phase: Phase | undefined
}
