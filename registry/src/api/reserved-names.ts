/** The names in the catalog that no container may take. Pure. */
import { isOwnService } from './entry-point.ts'

/** The servers register themselves as `consul`. DNS ignores case. */
export const isReservedName = (name: string): boolean =>
  name.toLowerCase() === 'consul' || isOwnService(name.toLowerCase())
