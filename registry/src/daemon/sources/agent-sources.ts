/**
 * Sets up the check of sources for the agent's process. compose/compose.yml passes its settings as environment variables, because a
 * rollback runs the previous image with the same file, and an unknown flag would stop that image.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Agent } from '../../agent/agent.ts'
import { defaultGateway, hostAddresses } from '../../config/addresses/host-addresses.ts'
import type { AgentConfig } from '../../config/agent-config.ts'
import { BadRequest } from '../../errors.ts'
import { parseAddress } from '../../io/address.ts'
import type { Log } from '../../io/io.ts'
import { isPublicAddress } from '../../lib/ip.ts'
import type { AgentTls } from '../agent-tls.ts'
import { dockerNetworks, dockerProxy } from './docker-proxy.ts'
import { SourceCheck } from './source-check.ts'

export function sourceFlags({ ROLLCALL_ALLOW_FROM: allowed = '' }: NodeJS.ProcessEnv): string[] {
  return allowed === '' ? [] : [`-allow-from=${allowed}`]
}

interface CheckedParts {
  tls: AgentTls
  /** The agent listens before it has read its data directory, and is undefined until then. */
  agent(): Agent | undefined
  log: Log
}

/** Undefined if the agent serves every source. */
export function openSourceCheck(config: AgentConfig, { tls, agent, log }: CheckedParts): SourceCheck | undefined {
  if (config.allowFrom === undefined) return undefined
  const { ROLLCALL_HTTP_BIND: httpBind } = process.env
  return new SourceCheck({
    networks: [...config.allowFrom, ...dockerNetworks(httpBind, hostAddresses())],
    joinAddresses: joinAddresses(config),
    channels: config.server ? ['rpc', 'lan', 'wan'] : ['lan'],
    proxy: dockerProxy(httpBind, config.advertise, defaultGateway()),
    authenticates: (channel) => (channel === 'rpc' ? !tls.takesPlain : agent()?.requiresGossipKey(channel) === true),
    members: () => agent()?.memberAddresses(),
    log,
    now: () => performance.now(),
  })
}

/**
 * A new cluster has no members yet, so its hosts would refuse each other. An agent with data always starts: it knows its members.
 * Call only for a host without a certificate of the cluster. @throws BadRequest with the line to add
 */
export function expectAllowList(config: AgentConfig): void {
  const { allowFrom, advertise, dataDir, tls, encrypt } = config
  if (allowFrom === undefined || allowFrom.length > 0 || !isPublicAddress(advertise)) return
  const isSecuredByHand = tls.rpc.verifyIncoming && encrypt.verifyIncoming && Boolean(encrypt.key)
  if (isSecuredByHand || (dataDir !== undefined && existsSync(join(dataDir, 'node.json')))) return
  const known = new Set([advertise, ...joinAddresses(config).filter(isPublicAddress)])
  throw new BadRequest(
    `this agent is not secured, and ${advertise} is a public address. Secure the cluster with scripts/join.sh, or add this line ` +
      'to compose/.env, extended by the addresses of all other hosts (without Docker, use -allow-from):\n' +
      `ALLOW_FROM=${[...known].join(',')}`,
  )
}

/** The join reports an invalid address. */
function joinAddresses({ join, retryJoin, joinWan, retryJoinWan }: AgentConfig): string[] {
  return [...join, ...retryJoin, ...joinWan, ...retryJoinWan].flatMap((text) => {
    try {
      return parseAddress(text, 0).host
    } catch {
      return []
    }
  })
}
