import type { LaterRule } from './later-answers.ts'

export const errorRules: readonly LaterRule[] = []
