/** Addresses of pages, relative to the page's root (`<base>`), and links to them. */
import { type Link, link } from './phrase.ts'

type Parameters = Readonly<Record<string, string | number | undefined>>

/** `services/web?sort=host`; parameters that are undefined or '' are left out. */
export function address(path: string, parameters: Parameters = {}): string {
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(parameters))
    if (value !== undefined && value !== '') query.set(name, String(value))
  return query.size === 0 ? path : `${path}?${query}`
}

/** A browser resolves the segments `.` and `..`, also escaped ones: such names go into the query. */
function named(section: string, name: string): string {
  return /^\.{0,2}$/.test(name) ? address(`${section}/-`, { name }) : `${section}/${encodeURIComponent(name)}`
}

export const serviceAddress = (name: string) => named('services', name)
export const projectAddress = (name: string) => named('projects', name)
export const hostAddress = (name: string) => named('hosts', name)
export const sessionAddress = (id: string) => named('sessions', id)
export const tokenAddress = (accessor: string) => named('tokens', accessor)
export const policyAddress = (name: string) => named('policies', name)
const roleAddress = (name: string) => named('roles', name)
/** The address of a key, or of a folder if the key ends in `/`; '' for all keys. */
export const keyAddress = (key: string) => address('keys', { key })

export const serviceLink = (name: string): Link => link(serviceAddress(name), name)
export const hostLink = (name: string): Link => link(hostAddress(name), name)
export const policyLink = (name: string): Link => link(policyAddress(name), name)
export const roleLink = (name: string): Link => link(roleAddress(name), name)
