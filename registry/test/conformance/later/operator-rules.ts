import type { LaterRule } from './later-answers.ts'

export const operatorRules: readonly LaterRule[] = []
