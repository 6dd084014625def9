import type { LaterRule } from './later-answers.ts'

export const catalogRules: readonly LaterRule[] = [
  // Fields that checks and services have gained.
  [/^\/v1\//, /"Interval": ?"[^"]*",\s*"Timeout": ?"[^"]*",\s*"ExposedPort": ?0,\s*/g, ''],
  [/^\/v1\/catalog\/service\//, /"ServiceSocketPath": ?"",\s*/g, ''],
  [/^\/v1\/agent\//, /("EnableTagOverride": ?\w+),\s*"Datacenter": ?"[^"]*"/g, '$1'],
]
