import type { LaterRule } from './later-answers.ts'

export const catalogRules: readonly LaterRule[] = []
