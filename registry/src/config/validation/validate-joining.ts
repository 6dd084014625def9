/** The agents to join, and the recursors of DNS. */

import type { BadRequest } from '../../errors.ts'
import { hostMistake, isHost } from '../../formats/typed-values.ts'
import { parseAddress } from '../../io/address.ts'
import { peerAddresses } from '../addresses/agent-addresses.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateJoining({ list }: OptionReader, checking: ValidationContext, server: boolean) {
  const { errors } = checking
  const hosts = (key: 'start_join' | 'start_join_wan' | 'retry_join' | 'retry_join_wan' | 'recursors') => {
    const addresses = peerAddresses(key, list(key), checking)
    for (const address of addresses) checkAddress(key, address, checking)
    return addresses
  }
  for (const key of ['start_join_wan', 'retry_join_wan'] as const) {
    if (!server && list(key).length > 0) errors.push(`'${key}' requires 'server = true'`)
  }
  return {
    join: hosts('start_join'),
    joinWan: hosts('start_join_wan'),
    retryJoin: hosts('retry_join'),
    retryJoinWan: hosts('retry_join_wan'),
    recursors: hosts('recursors'),
  }
}

function checkAddress(key: string, address: string, { errors, warnings }: ValidationContext): void {
  if (/\bprovider=/.test(address)) {
    const reason = 'cloud auto-join is not supported'
    const received = JSON.stringify(address)
    errors.push(
      `${key}: ${reason}, received ${received}. List the addresses, or use a DNS name that resolves to all of them, such as a Kubernetes headless service`,
    )
    return
  }
  try {
    const { host } = parseAddress(address, 1)
    // Only a warning: the agent may find its cluster by other addresses, or know it from before.
    if (!isHost(host) && key !== 'recursors')
      warnings.push(`${key} ${hostMistake(host)}; the agent cannot join through this value`)
  } catch (error) {
    errors.push(`${key}: ${(error as BadRequest).message}`)
  }
}
