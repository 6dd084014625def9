/** What a run of join.sh has decided, and what it learns while it applies its phases. */
import type { Installation } from '../host/installation.ts'
import { ask, isForPlugin } from '../host/terminal.ts'
import type { InterfaceAddress } from '../lib/addresses.ts'
import type { ExaminedHost } from '../remote/facts.ts'
import type { JoinOptions } from './options.ts'

export class Joining {
  readonly host: Installation
  /** The answers to questions change the options. */
  readonly options: JoinOptions
  /** The run is a step of `docker rollcall`, which shows the management token at its end. */
  readonly isForPlugin = isForPlugin
  /** The value of JOIN_IP, and its addresses. */
  joinIp: string
  members: string[] = []
  /** The addresses at which other hosts might reach this host. */
  candidates: InterfaceAddress[] = []
  /** A new host `enters` the tunnel, a member `moves` into it, and both then `stay`. */
  tunnel: 'enters' | 'moves' | 'stays' | undefined
  /** In the tunnel: the outer address of this host if it is known, and ADDRESS[:PORT] of the member that admits the host. */
  endpoint = ''
  contact = ''
  /** The agent had a volume before this run. */
  hasData = false
  /** The content of compose/.env before this run. */
  formerSettings: Buffer | undefined
  socket = ''
  profiles: string[] = []
  servers = ''
  readReplica = ''
  projects = ''
  /** The hosts to set up over SSH. */
  others: (ExaminedHost & { address: string })[] = []
  managementToken = ''
  isTokenNew = false
  isUnattended = false
  hasLeader = false
  serverCount = 0
  expectedServers = 0
  /** The output of `registry members`. */
  memberTable = ''
  isFirewalled = false

  constructor(host: Installation, options: JoinOptions) {
    this.host = host
    this.options = options
    this.joinIp = options.joinIp
  }

  /** A host of a secured cluster stays secured. */
  get isSecured(): boolean {
    return this.options.secure || this.host.isSecure
  }

  /** Compose may replace the container, so each use asks Docker. */
  get agent(): string {
    return this.host.container('registry')
  }

  agrees(question: string, seconds = 0): boolean {
    const answer = this.options.isConfirmed || this.options.isDryRun ? 'yes' : ask(question, seconds)
    this.isUnattended ||= answer === 'unattended'
    return answer !== 'no'
  }
}
