/** Recognizes the volume records that must be written again. Pure. */
import type { VolumeRecord } from '../model/project-record.ts'
import { hasOptions, holderName } from '../model/volume-requests.ts'

/** Release 0.6.0 has stored the options of a volume in the registry, although they can hold passwords. */
export const exposesOptions = ({ request }: VolumeRecord): boolean =>
  hasOptions(request) && holderName(request) === undefined
