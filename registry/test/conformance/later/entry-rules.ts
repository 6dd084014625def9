import type { LaterRule } from './later-answers.ts'

export const entryRules: readonly LaterRule[] = [[/^\/v1\/config/, /"TransparentProxy": ?\{\},\s*/g, '']]
