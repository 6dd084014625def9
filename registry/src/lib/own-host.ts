/**
 * The names that no other site can have. A site that points its own DNS name to an agent could otherwise read and write everything there
 * through a visitor's browser.
 */

/** `[::1]:8500` has the host `::1`. */
function hostOf(header: string): string {
  const bracketed = /^\[([^\]]*)\](:\d+)?$/.exec(header)?.[1]
  return (bracketed ?? header.replace(/:\d+$/, '')).toLowerCase().replace(/\.$/, '')
}

const addressPattern = /^(\d{1,3}(\.\d{1,3}){3}|[0-9a-f:.]*:[0-9a-f:.%]*)$/

/** @param header the `Host` header; undefined or '' from clients that are no browsers */
export function isOwnHost(header: string | undefined, names: readonly string[]): boolean {
  if (header === undefined || header === '') return true
  const host = hostOf(header)
  return addressPattern.test(host) || host === 'localhost' || host.endsWith('.localhost') || names.includes(host)
}
