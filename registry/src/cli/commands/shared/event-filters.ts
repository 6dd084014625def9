/** -node, -service and -tag of `event` and `exec`, which choose the agents. */
import { BadPattern, compilePattern } from '../../../formats/pattern.ts'

type EventFilters = Record<'node' | 'service' | 'tag', string>

export function eventFilters({
  node = '',
  service = '',
  tag = '',
}: Record<keyof EventFilters, string | undefined>): EventFilters {
  return { node, service, tag }
}

/** Returns undefined for filters that an event can have. */
export function filterError(filters: EventFilters): string | undefined {
  for (const [name, pattern] of Object.entries(filters)) {
    try {
      compilePattern(pattern)
    } catch (error) {
      if (!(error instanceof BadPattern)) throw error
      return `Failed to compile ${name} filter regexp: ${error.message}`
    }
  }
  return filters.tag !== '' && filters.service === '' ? 'Cannot provide tag filter without service filter.' : undefined
}
