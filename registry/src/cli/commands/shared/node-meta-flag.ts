/** `-node-meta`, which limits commands of the catalog to some nodes. */

import type { Flag } from '../../../formats/flags.ts'
import { keyValueFlag } from '../../../formats/key-value-flags.ts'
import type { Invocation } from '../../command.ts'

export const nodeMetaFlag: Flag = {
  name: 'node-meta',
  takes: 'value',
  value: 'key=value',
  help: 'Only nodes that have this in their metadata. May be given several times: all of it must be there.',
}

/** The flag as parameters of the HTTP API. */
export const nodeMetaFilters = (call: Invocation) =>
  Object.entries(keyValueFlag(call, 'node-meta')).map(([key, value]) => `${key}:${value}`)
