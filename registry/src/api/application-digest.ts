/**
 * Stands for an application on a node that a registrator's token cannot read. The registrator can still tell whether its own container
 * belongs to that application. Sent between processes: the text must stay.
 */
import { crc32 } from 'node:zlib'

export function applicationDigest(application: string): string {
  return `#${crc32(application).toString(16)}${isComposeApplication(application) ? ' of a project' : ''}`
}

/** Gives the same result for an application and its digest. */
export const isComposeApplication = (application: string): boolean => application.includes(' of ')
