/** The options of an agent, from its command line and configuration. */
import type { FormatVersion } from '../format-versions.ts'
import type { GossipConfig } from '../gossip/gossip.ts'
import type { OutputLimits } from '../health/checks.ts'
import type { Address, AutopilotConfiguration, Millis, NodeId, NodeName } from '../model.ts'
import type { AclSettings } from './acl/access-control.ts'
import type { AgentTokenSecrets } from './acl/agent-tokens.ts'
import type { EncryptionRules } from './encryption/encrypted-channel.ts'
import type { Definitions, ScriptRules } from './local/definitions.ts'
import type { ClusterSecurityParts } from './security/security-setup.ts'

export interface AgentOptions {
  name: NodeName
  datacenter: string
  domain: string
  server: boolean
  /** Bootstraps a cluster of this one server at once. */
  bootstrap: boolean
  /** Bootstraps a cluster when this many servers know each other; 0: waits until another server adds this one. */
  bootstrapExpect: number
  /** This server asks the leader to keep it without a vote. Default: false. */
  readReplica?: boolean
  /** This server votes, but passes the leadership on (`api/witnesses.ts`). Default: false. */
  witness?: boolean
  /** The process starts again with the same disk when the agent asks for it (`Agent.restartDue`). Default: false. */
  canRestart?: boolean
  /** An id that differs after each boot (`local/container-guard.ts`). Absent: the agent assumes unchanged containers. */
  bootId?: string | undefined
  /**
   * The number of empty entries that an agent without persistence first writes as the leader. Its clients compare
   * indexes with those of its former run, and would miss a changed value that has the same index. Default: none.
   */
  skippedIndexes?: number
  /** The addresses at which other agents reach this one. */
  advertise: { rpc: Address; lan: Address; wan: Address }
  nodeMeta: Record<string, string>
  /** UUID to use instead of the one in the data directory. */
  nodeId: NodeId | undefined
  raft: { electionTimeoutMin: Millis; electionTimeoutMax: Millis; heartbeatInterval: Millis }
  gossip?: { lan?: Partial<GossipConfig>; wan?: Partial<GossipConfig> }
  /** How long after its failure the other agents forget this one. Not for servers. */
  advertiseReconnectTimeout?: Millis | undefined
  /** Gossip encryption; absent: none, unless the data directory has a keyring. */
  encrypt?: Partial<EncryptionRules> & {
    /** Base64 of 16, 24 or 32 bytes, for the first start; later starts use the keyring in the data directory. */
    key?: string | undefined
    /** Whether the keyring is saved in the data directory. Default: true. */
    keepFile?: boolean
  }
  /** Whether every server has a certificate that names it; then Raft listens only to those. Default: false. */
  serversAreNamed?: () => boolean
  /** Access control; absent: none. */
  acl?: Omit<AclSettings, 'datacenter'> & {
    /** The secret of a management token that the leader creates if it is missing; '' for none. */
    initialManagement?: string
    /** Persists the agent's own tokens that are set over HTTP. */
    tokenPersistence?: boolean
  }
  /** The agent's own tokens. */
  tokens?: AgentTokenSecrets
  /** The parts needed to follow a cluster that protects itself; absent: this agent stays open. */
  protection?: ClusterSecurityParts
  /** Joins the former members even if this agent had left them. */
  rejoinAfterLeave?: boolean
  /** Resolves a host name to all its addresses. Without it, names are passed to the network as they are. */
  resolve?: (host: string) => Promise<string[]>
  /** How long a request waits for a leader: Consul's `rpc_hold_timeout`. */
  rpcHold: Millis
  /** How long a server still answers requests after it has left its pools. Default: not at all. */
  leaveDrain?: Millis
  /** Autopilot's first configuration. Default: Consul's. */
  autopilot?: AutopilotConfiguration
  /** How long a change of a check's output alone may wait until it is written to the catalog. */
  checkUpdateInterval: Millis
  /** False: this agent suspects no host, but as a server still reports silent servers to other agents. Default: true. */
  avoidSuspectedHosts?: boolean
  /** Services and checks that the configuration defines. */
  definitions?: Definitions
  /** Which checks may run programs. Default: none. */
  scripts?: ScriptRules
  /** Limits of check outputs. Default: those of Consul. */
  outputs?: OutputLimits
  /** The version of Consul that clients see. */
  version: string
  /** The version of Rollcall that other agents see. */
  build: string
  /** The highest level of formats to use. Default: the highest that this build knows. */
  formatMax?: FormatVersion
  /** `Stats.runtime` of `GET /v1/agent/self`. */
  runtime?: Record<string, string>
  /** `DebugConfig` of `GET /v1/agent/self`. */
  configuration: Record<string, unknown>
}
