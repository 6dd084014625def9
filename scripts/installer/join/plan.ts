/** What a run of join.sh decides before its first phase. A phase that learns more returns a new value, and never changes these values. */
import type { Installation } from '../host/installation.ts'
import { ask } from '../host/terminal.ts'
import type { InterfaceAddress } from '../lib/addresses.ts'
import type { ExaminedHost } from '../remote/facts.ts'
import type { JoinOptions } from './options.ts'

export interface JoinPlan extends JoinRequest, HostDescription {
  /** The content of compose/.env before this run. */
  readonly formerSettings: Buffer | undefined
  /** The value of READ_REPLICA. */
  readonly readReplica: string
  /** The value of ALLOW_FROM. */
  readonly allowFrom: string
  /** The value of NETWORK_PROJECTS. */
  readonly projects: string
  /** The hosts to set up over SSH. */
  readonly others: readonly OtherHost[]
}

export interface JoinRequest {
  readonly host: Installation
  /** In a plan, the options include the user's answers to questions. */
  readonly options: Readonly<JoinOptions>
}

export interface HostDescription extends Addresses {
  /** Undefined for a host outside the tunnel. */
  readonly tunnel: Tunnel | undefined
  /** The agent had a volume before this run. */
  readonly hasData: boolean
  /** No agent has run with this host's data. An interrupted run may have created the volume. */
  readonly isAgentNew: boolean
  /** The path of Docker's socket. */
  readonly socket: string
  readonly profiles: readonly string[]
  /** The value of SERVERS. */
  readonly servers: string
}

export interface Addresses {
  /** The value of JOIN_IP. */
  readonly joinIp: string
  /** The addresses of the members that this host joins, without ports. */
  readonly members: readonly string[]
  /** The addresses at which other hosts might reach this host. */
  readonly candidates: readonly InterfaceAddress[]
}

export interface Tunnel {
  /** A new host `enters` the tunnel, a member `moves` into the tunnel, and both then `stay`. */
  readonly role: 'enters' | 'moves' | 'stays'
  /** The outer address of this host. Empty if the address is unknown. */
  readonly endpoint: string
  /** ADDRESS[:PORT] of the member that admits this host. Empty if the user has named no such member. */
  readonly contact: string
}

export type OtherHost = ExaminedHost & { address: string }

/** A host of a secured cluster stays secured. */
export const isSecured = ({ host, options }: JoinRequest): boolean => options.secure || host.isSecure

/** --yes and --dry-run answer the question. */
export const confirm = ({ options }: JoinRequest, question: string, seconds = 0): ReturnType<typeof ask> =>
  options.isConfirmed || options.isDryRun ? 'yes' : ask(question, seconds)
