/** Derives the options of the node from the configuration. */

import { readFileSync } from 'node:fs'
import { uptime } from 'node:os'
import type { AgentOptions } from '../agent/agent.ts'
import { consulVersion, rollcallVersion } from '../api/versions.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { debugConfig } from '../config/debug-config.ts'
import { tableSettings } from '../config/table-settings.ts'
import type { NodeIo } from '../io/node.ts'
import { runtimeFacts } from './process-metrics.ts'

export function agentOptions(config: AgentConfig, io: NodeIo): AgentOptions {
  const { ports } = io
  const multiplier = config.raftMultiplier
  return {
    ...tableSettings(config),
    name: config.nodeName,
    datacenter: config.datacenter,
    domain: config.domain,
    server: config.server,
    bootstrap: config.bootstrap,
    bootstrapExpect: config.bootstrapExpect,
    readReplica: config.readReplica,
    witness: config.witness,
    canRestart: config.dataDir !== undefined,
    bootId: config.dataDir === undefined ? undefined : bootId(),
    skippedIndexes: config.dataDir === undefined ? Math.floor(io.clock.wall() / 20) % 1_000 : 0,
    advertise: {
      rpc: { host: config.advertise, port: ports.rpc ?? config.ports.server },
      lan: { host: config.advertise, port: ports.lan ?? config.ports.serfLan },
      wan: { host: config.advertiseWan, port: ports.wan ?? config.ports.serfWan },
    },
    nodeMeta: config.nodeMeta,
    nodeId: config.nodeId,
    raft: {
      electionTimeoutMin: 1_000 * multiplier,
      electionTimeoutMax: 2_000 * multiplier,
      heartbeatInterval: 100 * multiplier,
    },
    gossip: config.gossip,
    advertiseReconnectTimeout: config.advertiseReconnectTimeout,
    encrypt: config.encrypt,
    acl: { ...config.acl, primaryDatacenter: config.primaryDatacenter },
    tokens: config.tokens,
    resolve: async (host) => (await io.resolver.addresses(host)).map(({ address }) => address),
    autopilot: config.autopilot,
    version: consulVersion,
    build: rollcallVersion,
    runtime: runtimeFacts(),
    definitions: config.definitions,
    outputs: config.outputs,
    scripts: config.scripts,
    configuration: debugConfig(config, consulVersion),
  }
}

/** Identifies this boot of the host: Linux has an id, elsewhere the minute of the boot serves. */
function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return String(Math.round((Date.now() / 1000 - uptime()) / 60))
  }
}
