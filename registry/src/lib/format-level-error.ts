import { Refused } from '../errors.ts'
import { codeText } from './message-codes.ts'

/** The error for a feature that the cluster's data format does not support yet. */
export function formatLevelError(feature: string, required: number, level: number): Refused {
  return new Refused(
    `${feature} needs level ${required} of the data format, but the cluster is at level ${level}; upgrade all hosts, then run "registry operator levels -raise" ${codeText('format-level')}`,
  )
}
