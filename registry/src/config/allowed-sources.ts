/** `allow_from`: the public addresses that may use an agent that refuses the internet. */
import { BlockList, isIP } from 'node:net'

/** Turns the check on without allowing any public address. */
const privateWord = 'private'

/**
 * @param entries each has addresses and networks, separated by blanks or commas
 * @returns the networks, each with a prefix length; undefined without entries, because the agent then checks no source
 */
export function allowedNetworks(entries: readonly string[], errors: string[]): string[] | undefined {
  if (entries.length === 0) return undefined
  const words = entries.flatMap((entry) => entry.split(/[\s,]+/)).filter((word) => word !== '' && word !== privateWord)
  return words.flatMap((word) => {
    const [, address = '', bits] = /^\[?([\da-f.:]+)\]?(?:\/(\d{1,3}))?$/i.exec(word) ?? []
    const bitsMax = isIP(address) === 4 ? 32 : 128
    if (isIP(address) !== 0 && Number(bits ?? 0) <= bitsMax) return `${address}/${Number(bits ?? bitsMax)}`
    errors.push(
      'allow_from (ALLOW_FROM in compose/.env): expected an IP address or a network such as 203.0.113.0/24, ' +
        `received ${JSON.stringify(word)}`,
    )
    return []
  })
}

/** Whether an address is in one of the networks. IPv4-mapped IPv6 addresses count as IPv4. @param networks valid, with prefix lengths */
export function networkFilter(networks: readonly string[]): (address: string) => boolean {
  const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4')
  const list = new BlockList()
  for (const network of networks) {
    const [address = '', bits] = network.split('/')
    list.addSubnet(address, Number(bits), familyOf(address))
  }
  return (address) => {
    const [bare = ''] = address.split('%')
    return list.check(bare, familyOf(bare))
  }
}
