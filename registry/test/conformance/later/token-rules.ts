import type { LaterRule } from './later-answers.ts'

export const tokenRules: readonly LaterRule[] = []
