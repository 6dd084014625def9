/**
 * The certificates of this agent: from the files of its configuration, or given by the cluster. New connections use the
 * current ones. Unusable certificates change nothing.
 */
import { type CertificateFacts, certificateFacts } from '../certificates/certificate-facts.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { BadRequest } from '../errors.ts'
import type { CheckTls } from '../io/node-dialer.ts'
import { credentialsOf, readIdentity, type TlsCredentials } from '../io/node-tls-credentials.ts'
import type { RpcTlsSettings, TlsFiles, TlsIdentity, TlsSettings } from '../io/tls-settings.ts'
import type { Metric } from '../lib/counters.ts'
import type { Millis } from '../model.ts'

/** TLS settings from the cluster, for an agent without certificate files. Configured verification always stays on. */
interface ClusterTls {
  identity: TlsIdentity
  /** Refuse plain connections of agents, and those without a certificate. */
  verifyIncoming: boolean
  /** Speak TLS to servers, whose certificates have to name them. */
  verifyOutgoing: boolean
}

interface PresentedCertificate {
  /** The certificate's file; undefined if the cluster has issued it. */
  file: string | undefined
  facts: CertificateFacts
}

/** The loaded credentials of one interface. */
interface Loaded<Settings extends TlsSettings> {
  settings: Settings & TlsFiles
  identity: TlsIdentity
}

interface LoadedTls {
  https: Loaded<TlsSettings>
  rpc: Loaded<RpcTlsSettings>
}

export class AgentTls {
  #config: AgentConfig['tls']
  #loaded: LoadedTls
  readonly #warn: (reason: string) => void
  #cluster: ClusterTls | undefined
  #onCluster: () => void = () => {}
  #https: TlsCredentials | undefined
  #rpc: TlsCredentials<RpcTlsSettings> | undefined

  /**
   * @param warn is told why files are not used, where nothing depends on them
   * @throws BadRequest in Consul's words when a file cannot be used
   */
  constructor(config: AgentConfig['tls'], warn: (reason: string) => void) {
    this.#config = config
    this.#warn = warn
    this.#loaded = this.#load(config)
    this.#apply(this.#loaded, undefined)
  }

  /** The credentials of the HTTPS listener; undefined without TLS. */
  get https(): TlsCredentials | undefined {
    return this.#https
  }

  /** The credentials for connections between agents. */
  get rpc(): TlsCredentials<RpcTlsSettings> | undefined {
    return this.#rpc
  }

  /** Whether agents that connect must prove their identity, and servers have certificates that name them. */
  get serversAreNamed(): boolean {
    const { verifyIncoming = false, verifyServerHostname = false } = this.#rpc?.settings ?? {}
    return verifyIncoming && verifyServerHostname
  }

  /** The TLS settings of health checks; undefined if they do not use this agent's certificate. */
  checks(nodeName: string): CheckTls | undefined {
    const { checks } = this.#config
    if (checks === undefined || this.#rpc === undefined) return undefined
    return { context: this.#rpc.context, serverName: checks.serverName || nodeName }
  }

  /** The paths of the loaded files. */
  files(): string[] {
    const paths = [this.#config.https, this.#config.rpc].flatMap((each) => [
      each.caFile || each.caPath,
      each.certFile,
      each.keyFile,
    ])
    return [...new Set(paths)].filter((path) => path !== '')
  }

  /** The certificates that this agent presents: to agents first, then over HTTPS if that is another one. */
  certificates(): PresentedCertificate[] {
    const { https, rpc } = this.#loaded
    const presented = [rpc, https].flatMap(({ settings, identity }): PresentedCertificate[] => {
      const { certificate } = isEmpty(identity) ? (this.#cluster?.identity ?? identity) : identity
      const file = identity.certificate === '' ? undefined : settings.certFile
      return certificate === '' ? [] : [{ file, facts: certificateFacts(certificate) }]
    })
    return presented.filter(({ facts }, at) => at === 0 || facts.fingerprint !== presented[0]?.facts.fingerprint)
  }

  /** Seconds until the certificate for other agents expires, as in Consul since 1.11. @param now wall clock */
  readings(now: Millis): Metric[] {
    const [first] = this.certificates()
    if (first === undefined) return []
    return [{ type: 'gauge', name: 'agent.tls.cert.expiry', value: Math.floor((first.facts.notAfter - now) / 1_000) }]
  }

  /**
   * Reads the files again. @returns a function that has new connections use them
   * @throws BadRequest in Consul's words
   */
  prepareReload(config = this.#config): () => void {
    try {
      const loaded = this.#load(config)
      return () => {
        this.#config = config
        this.#loaded = loaded
        this.#apply(loaded, this.#cluster)
      }
    } catch (error) {
      if (!(error instanceof BadRequest)) throw error
      throw new BadRequest(`Failed reloading tls configuration: ${error.message}`, { cause: error })
    }
  }

  /** Uses the cluster's TLS for new connections unless files are configured. @throws BadRequest, changing nothing */
  useCluster(cluster: ClusterTls | undefined): void {
    this.#apply(this.#loaded, cluster)
    const isFirst = this.#cluster === undefined && cluster !== undefined
    this.#cluster = cluster
    if (isFirst) this.#onCluster()
  }

  /** Whether other agents may connect without TLS or a certificate: this host's files override the cluster. */
  get takesPlain(): boolean {
    return this.#rpc?.settings.verifyIncoming !== true
  }

  /** Whether the cluster has issued a certificate. */
  get hasCluster(): boolean {
    return this.#cluster !== undefined
  }

  /** Calls `act` when the cluster issues its first certificate. */
  onFirstCluster(act: () => void): void {
    this.#onCluster = act
  }

  /** Loads everything at once, so that errors show now. */
  #load({ https, rpc }: AgentConfig['tls']): LoadedTls {
    const verifies = https.verifyIncoming || rpc.verifyIncoming || rpc.verifyOutgoing
    const problems = new Set<string>()
    const read = <Settings extends TlsSettings>(settings: Settings & TlsFiles, before: TlsIdentity | undefined) => {
      try {
        const identity = readIdentity(settings)
        credentialsOf(settings, identity)
        return { settings, identity }
      } catch (error) {
        // Files that nothing depends on do not stop the agent: they may come later. TLS that is in use is never given up.
        const isUsed = verifies || (before !== undefined && !isEmpty(before))
        if (isUsed || !(error instanceof BadRequest)) throw error
        problems.add(error.message)
        return { settings, identity: { authorities: '', certificate: '', key: '' } }
      }
    }
    const loaded = { https: read(https, this.#loaded?.https.identity), rpc: read(rpc, this.#loaded?.rpc.identity) }
    for (const problem of problems)
      this.#warn(`TLS with the configured certificate files is unavailable until this is fixed: ${problem}`)
    return loaded
  }

  #apply({ https, rpc }: LoadedTls, cluster: ClusterTls | undefined): void {
    const given = cluster?.identity
    const settings = {
      ...rpc.settings,
      verifyIncoming: rpc.settings.verifyIncoming || cluster?.verifyIncoming === true,
      verifyOutgoing: rpc.settings.verifyOutgoing || cluster?.verifyOutgoing === true,
      verifyServerHostname: rpc.settings.verifyServerHostname || cluster?.verifyOutgoing === true,
    }
    const next = {
      https: renewed(this.#https, https.settings, isEmpty(https.identity) ? given : https.identity),
      rpc: isEmpty(rpc.identity) ? renewed(this.#rpc, settings, given) : renewed(this.#rpc, rpc.settings, rpc.identity),
    }
    this.#https = next.https
    this.#rpc = next.rpc
  }
}

const isEmpty = ({ authorities, certificate }: TlsIdentity) => authorities === '' && certificate === ''

/** Returns the former credentials if nothing has changed: new ones would make connections be replaced. */
function renewed<Settings extends TlsSettings>(
  before: TlsCredentials<Settings> | undefined,
  settings: Settings,
  identity: TlsIdentity | undefined,
): TlsCredentials<Settings> | undefined {
  if (identity === undefined) return undefined
  const next = credentialsOf(settings, identity)
  const text = ({ settings: own, options }: TlsCredentials) => JSON.stringify([own, options])
  return before !== undefined && text(before) === text(next) ? before : next
}
