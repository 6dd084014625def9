/** Which paths and volumes of a host can hold the data of a service. Pure. */

import { isNeverData } from 'registry/data-paths'
import type { InspectedVolume } from './docker-shapes.ts'

/** Placement counts these paths as data, but they belong to the host. */
const hostPaths = [
  /^\/(home|media|mnt|opt|root|srv|tmp|usr(\/local|\/share)?|var(\/(cache|lib|local|spool|tmp))?)$/,
  /^\/(boot|(usr\/(local\/)?)?(s?bin|lib(32|64|exec)?))(\/|$)|\/\.(ssh|docker)(\/|$)/,
]
export const hostLogs = /^\/var\/log(\/(syslog|messages|(auth|kern)\.log|journal(\/.*)?))?$/

/** The host's own programs may need these paths, so they keep their names when a service leaves the host. */
export const sharedWithHost = /^\/(etc\/.+|home\/[^/]+)$/

export const isSystemPath = (path: string): boolean =>
  isNeverData(path) || [hostLogs, ...hostPaths].some((pattern) => pattern.test(path))

/** The host's directory that a volume with the option `bind` stands for. */
export const deviceOf = ({ Driver, Options }: InspectedVolume): string | undefined =>
  Driver === 'local' && /\br?bind\b/.test(Options?.o ?? '') ? Options?.device : undefined
