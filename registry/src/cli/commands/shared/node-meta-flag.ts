/** `-node-meta`, which limits commands of the catalog to some nodes. */
import { keyValueFlag } from '../../../formats/key-value-flags.ts'
import { listFlag } from '../../../formats/typed-flags.ts'
import type { InvocationWith } from '../../command.ts'

export const nodeMetaFlag = listFlag(
  'node-meta',
  'key=value',
  'Include only nodes with this metadata. Can be repeated; a node must match every pair.',
)

/** The flag as parameters of the HTTP API. */
export const nodeMetaFilters = ({ flags }: InvocationWith<[typeof nodeMetaFlag]>) =>
  Object.entries(keyValueFlag(flags, 'node-meta')).map(([key, value]) => `${key}:${value}`)
