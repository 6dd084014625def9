/** The settings of the gossip pools: a preset, changed by `gossip_lan`, `gossip_wan` and `reconnect_timeout`. */
import { type GossipConfig, lanConfig, localConfig, wanConfig } from '../../gossip/gossip.ts'
import type { Millis } from '../../model.ts'
import type { OptionReader } from '../option-reader.ts'
import type { OptionKey } from '../option-table.ts'

export interface PoolSettings {
  lan: GossipConfig
  wan: GossipConfig
}

/** The minimum in Consul's documentation; Consul 1.8 takes less. */
const reconnectTimeoutMin: Millis = 8 * 3_600_000
/** Agents tick every 100 ms, so shorter intervals are impossible. */
const intervalMin: Millis = 100

export function validateAdvertisedTimeout(reader: OptionReader, server: boolean, errors: string[]): Millis | undefined {
  const timeout = reader.optionalDuration('advertise_reconnect_timeout', 0) || undefined
  if (server && timeout !== undefined) errors.push('advertise_reconnect_timeout can only be used on a client')
  return timeout
}

/** @param dev chooses the preset for a cluster on one host */
export function validateGossip(
  { optionalDuration, optionalCount }: OptionReader,
  dev: boolean,
  warnings: string[],
): PoolSettings {
  const settings = (pool: 'lan' | 'wan', preset: GossipConfig): GossipConfig => {
    const reconnectKey = pool === 'lan' ? 'reconnect_timeout' : 'reconnect_timeout_wan'
    const interval = (key: OptionKey, otherwise: Millis) => optionalDuration(key, intervalMin) ?? otherwise
    const count = (key: OptionKey, otherwise: number) => optionalCount(key, 1) ?? otherwise
    const reconnect = optionalDuration(reconnectKey, 0)
    if (reconnect !== undefined && reconnect > 0 && reconnect < reconnectTimeoutMin) {
      warnings.push(
        `${reconnectKey} is less than 8h: a node that is down overnight would be removed, along with its services and health checks`,
      )
    }
    const probeInterval = interval(`gossip_${pool}.probe_interval`, preset.probeInterval)
    const probeTimeout = interval(`gossip_${pool}.probe_timeout`, Math.min(preset.probeTimeout, probeInterval))
    if (probeTimeout > probeInterval) {
      warnings.push(
        `gossip_${pool}.probe_timeout is longer than probe_interval: indirect probes through other members will not be sent`,
      )
    }
    return {
      ...preset,
      gossipInterval: interval(`gossip_${pool}.gossip_interval`, preset.gossipInterval),
      gossipNodes: count(`gossip_${pool}.gossip_nodes`, preset.gossipNodes),
      probeInterval,
      probeTimeout,
      retransmitMult: count(`gossip_${pool}.retransmit_mult`, preset.retransmitMult),
      suspicionMult: count(`gossip_${pool}.suspicion_mult`, preset.suspicionMult),
      // 0 is Consul's way to say that its default applies.
      failedReapTimeout: reconnect || preset.failedReapTimeout,
    }
  }
  return { lan: settings('lan', dev ? localConfig : lanConfig), wan: settings('wan', dev ? localConfig : wanConfig) }
}
