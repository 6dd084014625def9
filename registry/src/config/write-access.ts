/** Which clients may write over HTTP (`http_config.allow_write_http_from`). */
import { isIP } from 'node:net'
import { networkFilter } from './allowed-sources.ts'

/**
 * Whether an address is in one of the networks (`10.0.0.0/8`, `::1/128`); IPv4-mapped IPv6 addresses count as IPv4.
 * Undefined without networks: every client may write. @param errors gets invalid networks
 */
export function writeAccessFilter(
  networks: readonly string[],
  errors: string[] = [],
): ((address: string) => boolean) | undefined {
  if (networks.length === 0) return undefined
  const valid: string[] = []
  for (const network of networks) {
    const [, address = '', bits = ''] = /^([^/]*)\/(\d{1,3})$/.exec(network) ?? []
    const family = isIP(address)
    if (family === 0 || Number(bits) > (family === 4 ? 32 : 128)) {
      errors.push(
        `http_config.allow_write_http_from: expected a network such as "10.0.0.0/8", received ${JSON.stringify(network)}`,
      )
    } else valid.push(network)
  }
  return networkFilter(valid)
}
