/**
 * Follows the cluster from open to protected, and renews this host's certificate (`store/cluster-security.ts` has the stages).
 * Looks at the whole state each time, so it can be interrupted anywhere. Each stage is on the disk before it takes effect.
 */
import { secretHash, signInKeyHash } from '../../acl/secret-hash.ts'
import { type TunnelHostRequest, tunnelAddressOf } from '../../api/network-peers.ts'
import { BadRequest, PermissionDenied, Refused } from '../../errors.ts'
import { minimumFormat } from '../../format-versions.ts'
import type { Io, PeerProof } from '../../io/io.ts'
import { canonicalIp } from '../../lib/ip.ts'
import { codeText } from '../../lib/message-codes.ts'
import { Reconciler } from '../../lib/reconciler.ts'
import { isLive, type Member, type Millis, type NodeId, type NodeName, serfHealthId } from '../../model.ts'
import {
  type ClusterSecurity,
  type SecurityCommand,
  type SecurityStage,
  securityStages,
} from '../../store/cluster-security.ts'
import { rowNamed } from '../../store/network/network-peers.ts'
import type { NetworkPeerCommand } from '../../store/network/peer-commands.ts'
import type { StoreView } from '../../store/view.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type {
  Admission,
  AdmissionRequest,
  FormatVersionsApi,
  JoinTerms,
  SecurityApi,
  SecurityStatus,
} from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { type Keyrings, replaceKeys } from '../encryption/keyring-file.ts'
import { initialManagementToken } from '../leader/initial-management.ts'
import type { Pools } from '../members/pools.ts'
import { renewedHostPolicies } from '../migrations/host-policies.ts'
import type { Forward } from '../rpc/forward.ts'
import type { ExpectServer } from '../rpc/frame-receiver.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { firstPeersOf } from './first-peers.ts'
import { type Founding, removeFounding } from './founding.ts'
import { type ClusterTls, clusterTls, connectionRules, type HostIdentity, saveIdentity } from './host-identity.ts'
import { hostOf, hostTokenAccessors, removeHostTokens, saveHostTokens } from './host-tokens.ts'
import type { IdentityGrant, IdentityRequest, SuccessorRequest } from './identity-grant.ts'
import { type CertificateMaker, certificateNames, IdentityGrants } from './identity-grants.ts'
import { joinTokenText } from './join-token.ts'
import { rotationStep, rotationTag, trustedAuthorities } from './rotation-steps.ts'
import { type RaftServers, SecretHolders } from './secret-holders.ts'
import { SecretRotation } from './secret-rotation.ts'
import { type Arrival, StageProgress } from './stage-progress.ts'
import { TokenlessClients } from './tokenless-clients.ts'

/** The parts that the process provides. A simulation has none, and stays open. */
export interface ClusterSecurityParts {
  certificates: CertificateMaker
  /** The identity that was on the disk at the start. */
  identity: HostIdentity | undefined
  founding: Founding | undefined
  useTls(tls: ClusterTls): void
  /** Whether other agents may still connect without a certificate. */
  takesPlain(): boolean
}

/** The parts of the agent that protection uses and changes. */
export interface AgentParts {
  io: Io
  expectServer: ExpectServer
  rpc: RpcChannel
  forward: Forward
  replication: Replication
  store: StoreView
  pools: Pools
  keyrings: Keyrings
  acl: AccessControl
  deadlines: Deadlines
  levels: FormatVersionsApi
  nodeId: NodeId
  /** Undefined on a client agent. */
  replica: RaftServers | undefined
}

interface ClusterSecuritySetupOptions extends ClusterSecurityParts, AgentParts {
  node: NodeName
  datacenter: string
  domain: string
  server: boolean
  addresses: string[]
}

/** The commands that the leader writes for another server without checking a token. */
type SetupCommand = SecurityCommand | Extract<NetworkPeerCommand, { type: 'network.host.admit' }>

const interval: Millis = 2_000
/** How often the leader checks whether the next stage can begin. */
const progressInterval: Millis = 500
/** How long an expired join token is kept, so that a host is told that it has expired. */
const expiredTokenMemory: Millis = 86_400_000
/** The timeout of a request for a new certificate. A server without a leader says so sooner. */
const successorTimeout: Millis = 10_000

export class ClusterSecuritySetup implements SecurityApi {
  readonly #options: ClusterSecuritySetupOptions
  readonly #grants: IdentityGrants
  readonly #holders: SecretHolders
  readonly rotation: SecretRotation
  readonly #progress = new StageProgress()
  readonly #tokenless = new TokenlessClients()
  readonly #reconciler: Reconciler
  #identity: HostIdentity | undefined
  #applied: SecurityStage | 0 = 0
  #progressAt: Millis = 0
  #advancing = false
  /** Keeps a leaving host from asking for new tokens. */
  #isLeaving = false
  #term = 0
  /** The term and the stage that were last reported to the leader. */
  #reported = ''
  /** The gossip key for a pool that has no keyring yet; other pools keep theirs. */
  #gossipKey: string | undefined
  /** Founding data that is not in the state yet. */
  #founding: Founding | undefined

  constructor(options: ClusterSecuritySetupOptions) {
    this.#options = options
    this.#identity = options.identity
    this.#founding = options.founding
    this.#grants = new IdentityGrants({ ...options, view: options.store })
    const write = (command: SetupCommand) => this.#write(command)
    this.#holders = new SecretHolders({ ...options, self: { id: options.nodeId, name: options.node }, write })
    this.rotation = new SecretRotation({ ...options, holders: this.#holders, write })
    const { io, rpc, store, identity, acl } = options
    // Until it hears from the cluster, this agent is as strict as before the restart.
    if (identity !== undefined) {
      acl.tokens.useHostToken(identity.agentToken)
      acl.useStage(identity.stage)
    }
    this.#reconciler = new Reconciler({
      work: () => this.#follow(),
      every: interval,
      backOffMin: 500,
      backOffMax: 10_000,
      random: io.random,
      onFailure: (error) =>
        io.log(
          'warn',
          'security',
          `cannot apply the cluster's security settings on this host yet: ${(error as Error).message}`,
        ),
    })
    store.watch({ kind: 'security' }, () => this.#reconciler.wake())
    if (!options.server) return
    rpc.register('identity', (body, proof) => this.#grantTo(identityRequest(body), proof))
    rpc.register('successor', (body, proof) => this.#grantSuccessor(body, proof))
    rpc.register('security', () => this.#status())
    rpc.register('secure', async (body, proof) => {
      // Also where certificates are configured by hand, and the cluster has not begun.
      options.expectServer(proof)
      this.#expectHost(proof, 'server')
      const { command } = parseFields<{ command: object }>(body, { command: 'object' })
      return this.#proposeSecurity(command as SetupCommand)
    })
    rpc.register('rotate', (_, proof) => {
      this.#expectHost(proof, 'server')
      return this.rotation.beginAsLeader()
    })
    rpc.register('arrived', (body) => {
      parseFields<Arrival>(body, { node: 'string', stage: 'number' })
      this.#progress.onArrival(body as Arrival)
      return true
    })
  }

  tick(now: Millis): void {
    this.#reconciler.tick(now)
    const { replication } = this.#options
    if (!replication.isLeader || this.#advancing || now - this.#progressAt < progressInterval) return
    this.#progressAt = now
    if (this.#term !== replication.term) this.#progress.reset()
    this.#term = replication.term
    this.#advancing = true
    void this.#advance()
      // It may have just lost its leadership; the next one looks again.
      .catch((error: Error) => this.#options.io.log('debug', 'security', error.message))
      .finally(() => {
        this.#advancing = false
      })
  }

  stop(): Promise<void> {
    return this.#reconciler.stop()
  }

  /** The first management token is still to be made from `registry secure init`'s data, so no client may bootstrap it. */
  get isFounding(): boolean {
    return this.#founding !== undefined
  }

  /** Whether a non-server agent's certificate has expired; a server makes its next one itself. */
  get hasCertificateEnded(): boolean {
    const { io, certificates, server } = this.#options
    if (this.#identity === undefined || server) return false
    return certificates.facts(this.#identity.tls.certificate).until <= io.clock.wall()
  }

  async status(): Promise<SecurityStatus> {
    return (await this.#options.forward.requestLeader('security', {}, async () => this.#status())) as SecurityStatus
  }

  #status(): SecurityStatus {
    const { security } = this.#options.store.security
    if (security === undefined) return { stage: 0, target: 0, obstacles: [], authority: '', tokenless: [] }
    const { stage, target } = security
    return {
      stage,
      target,
      obstacles: this.#progress.obstacles(security, this.#members()),
      authority: trustedAuthorities(security).join(''),
      tokenless: this.#progress.tokenless(),
    }
  }

  onRequestWithoutToken(address: string, program: string): void {
    if (this.#applied === securityStages.tokens) this.#tokenless.note(address, program, this.#options.io.clock.now())
  }

  async protect(target: SecurityStage): Promise<void> {
    const { store, certificates, io } = this.#options
    if (store.security.security === undefined) {
      this.#expectOneDatacenter()
      const authority = await certificates.newAuthority()
      const gossipKey =
        this.#options.keyrings.lan?.keyring.texts[0] ?? Buffer.from(io.cipher.randomBytes(32)).toString('base64')
      const security: ClusterSecurity = { stage: securityStages.certificates, target, authority, gossipKey }
      await this.#write({ type: 'security.begin', security })
    } else await this.#write({ type: 'security.aim', target })
  }

  /** Each datacenter would have an authority of its own, and refuse the servers of the others. */
  #expectOneDatacenter(): void {
    const { pools, datacenter } = this.#options
    const other = pools.datacenters().find((each) => each !== datacenter)
    if (other === undefined) return
    throw new Refused(
      `cannot secure this cluster automatically, because it is connected to datacenter ${other}; see docs/guides/security.md`,
    )
  }

  async addJoinToken({ role, expires, uses }: JoinTerms): Promise<string> {
    const { store, io, certificates, forward } = this.#options
    if (store.security.security === undefined)
      throw new Refused('this cluster is not secured, so it does not use join tokens; run "registry secure" first')
    const secret = Buffer.from(io.cipher.randomBytes(18)).toString('base64url')
    const joinToken = { id: io.random.uuid(), hash: io.cipher.sha256(secret), role, expires: Math.round(expires), uses }
    await this.#write({ type: 'security.addJoinToken', joinToken })
    // This server may not know of a rotation yet.
    await forward.waitUntilFresh(false)
    const fingerprints = trustedAuthorities(store.security.security).map((each) => certificates.fingerprint(each))
    return joinTokenText({ role, secret, fingerprints })
  }

  async admit({ secret, node, publicKey, addresses, tunnel }: AdmissionRequest): Promise<Admission> {
    const { store, io, forward, datacenter, domain } = this.#options
    const hash = io.cipher.sha256(secret)
    const findToken = () => store.security.joinTokens.find((each) => each.hash === hash)
    // This server may only be behind.
    if (findToken() === undefined || tunnel !== undefined) await forward.waitUntilFresh(false)
    const token = findToken()
    const refuse = (reason: string) => {
      io.log('warn', 'security', "rejected a host's join request", { node, reason })
      return new PermissionDenied(`${reason}; create a new token with "registry secure join-token"`)
    }
    if (token === undefined) throw refuse('unknown join token: it has been used up or deleted')
    if (token.expires <= io.clock.wall()) throw refuse('this join token has expired')
    this.#expectFreeName(node, tunnel !== undefined)
    if (tunnel === undefined) this.#expectReachableWithoutTunnel(node)
    const use: SetupCommand =
      tunnel === undefined
        ? { type: 'security.useJoinToken', id: token.id }
        : this.#tunnelAdmission(node, tunnel, token.id)
    if (!(await this.#write(use))) throw refuse('this join token has been used up')
    if (tunnel !== undefined) await forward.waitUntilFresh(false)
    const network = tunnel && firstPeersOf(store, node)
    const row = rowNamed(store.networkPeers().value.Hosts, node)
    const { role } = token
    const certified = row === undefined ? addresses : [...addresses, tunnelAddressOf(row)]
    const admittedBy = this.#options.node
    const request: IdentityRequest = { node, role, publicKey, addresses: certified, withTokens: true, admittedBy }
    const grant = (await forward.requestChange('identity', request, () => this.#grants.grant(request))) as IdentityGrant
    io.log('info', 'security', "accepted a host's join request", { node, role })
    return { ...grant, role, datacenter, domain, network }
  }

  /** A new key in a host's row cuts that host off. A tunnel host therefore keeps its name until the host is known to have failed. */
  #expectFreeName(node: NodeName, isTunnel: boolean): void {
    const { store, node: ownName } = this.#options
    const members = this.#members().filter(({ name }) => sameName(name, node))
    const isStrict = isTunnel || rowNamed(store.networkPeers().value.Hosts, node) !== undefined
    const namesake = members.find((member) => (isStrict ? isLive(member) : member.status === 'alive'))
    // A server that has just started may not know all members yet.
    const isPassing = store.nodeChecks(node).value.some(({ id, status }) => id === serfHealthId && status === 'passing')
    if (namesake !== undefined || sameName(ownName, node) || (isStrict && members.length === 0 && isPassing)) {
      const where = namesake === undefined ? '' : ` at ${namesake.address.host}`
      throw new Refused(`the node name ${node} is taken by a running host${where}; choose a different name with -node`)
    }
  }

  /** Only the hosts of the private network can reach an agent inside the tunnel. @throws Refused */
  #expectReachableWithoutTunnel(node: NodeName): void {
    const { store, node: ownName } = this.#options
    if (rowNamed(store.networkPeers().value.Hosts, ownName) === undefined) return
    if (rowNamed(firstPeersOf(store, node).Hosts, node) !== undefined) return
    throw new Refused(
      `the agent on ${ownName} is reachable only through the tunnel; add --tunnel to scripts/join.sh. The join token is still valid`,
    )
  }

  /** @throws Refused if the cluster cannot take a tunnel host */
  #tunnelAdmission(name: NodeName, host: TunnelHostRequest, joinToken: string): SetupCommand {
    const { store } = this.#options
    if (firstPeersOf(store, name).Hosts.every(({ Name }) => sameName(Name, name))) {
      throw new Refused(
        `no other host is in the private network, so ${name} could not reach the cluster through the tunnel; run "scripts/join.sh --tunnel" on a member first`,
      )
    }
    return { type: 'network.host.admit', name, host, joinToken }
  }

  /** Tells the cluster that this host leaves by itself. */
  announceLeave(): Promise<void> {
    return this.#holders.recordOwnLeave()
  }

  async removeOwnTokens(): Promise<void> {
    const { store, forward, acl, io, node } = this.#options
    this.#isLeaving = true
    const accessors = hostTokenAccessors(node, store.acl)
    if (accessors.length === 0) return
    const key = acl.ownKey('work')
    try {
      for (const accessor of accessors) await forward.write({ type: 'acl.token.delete', accessor }, key)
    } catch (error) {
      const reason = (error as Error).message
      io.log(
        'warn',
        'security',
        `cannot revoke the tokens of this host: ${reason}; run "registry force-leave -prune ${node}" on another host ${codeText('leave-incomplete')}`,
      )
      return
    }
    // If the host comes back, it asks for new tokens.
    await removeHostTokens(io.disk)
    if (this.#identity !== undefined) await saveIdentity(io.disk, { ...this.#identity, agentToken: '' })
    io.log('info', 'security', "revoked this host's tokens, because it is leaving the cluster")
  }

  /** Returns the state's answer. The leader writes these commands itself: permissions were checked before. */
  async #write(command: SetupCommand): Promise<boolean> {
    const { forward } = this.#options
    return forward.requestProposal('secure', command, (numbered) => this.#proposeSecurity(numbered)) as Promise<boolean>
  }

  async #proposeSecurity(command: SetupCommand): Promise<boolean> {
    if (!command.type.startsWith('security.') && command.type !== 'network.host.admit')
      throw new BadRequest('expected a security command')
    const { result } = await this.#options.forward.proposeOwn(command)
    if ('error' in result) throw new Refused(result.error)
    return result.value
  }

  #members(): Member[] {
    return this.#options.pools.members('lan')
  }

  async #advance(): Promise<void> {
    const { store, forward, io } = this.#options
    if (this.#founding !== undefined) await this.#found(this.#founding)
    const old = store.security.joinTokens.find(({ expires }) => expires + expiredTokenMemory < io.clock.wall())
    if (old !== undefined) await forward.proposeOwn({ type: 'security.removeJoinToken', id: old.id })
    for (const policy of renewedHostPolicies(store.acl)) {
      await forward.proposeOwn({ type: 'acl.policy.set', policy, create: false })
      io.log('info', 'security', "updated a built-in host policy to this release's rules", { policy: policy.name })
    }
    await this.#holders.recordRemovals()
    await this.rotation.lead()
    const { security } = store.security
    const next = security && this.#progress.next(security, this.#members())
    if (next === undefined) return
    io.log('info', 'security', 'all agents have completed the current security stage; starting the next stage', {
      stage: next,
    })
    await forward.proposeOwn({ type: 'security.advance', stage: next })
  }

  /** Founds the protection as the first leader of a new cluster. Safe to interrupt anywhere: it is then repeated. */
  async #found({ authority, gossipKey, managementToken: secret }: Founding): Promise<void> {
    const { store, forward, io } = this.#options
    if (store.security.security === undefined) {
      if (store.level < minimumFormat) return
      const hash = secretHash(io.cipher.sha256, secret)
      const uuid = () => io.random.uuid()
      const token = initialManagementToken({ secret, hash, acl: store.acl, uuid, wall: io.clock.wall() })
      if (token !== undefined) await forward.proposeOwn(token)
      const { deny } = securityStages
      await this.#proposeSecurity({
        type: 'security.begin',
        security: { stage: deny, target: deny, authority, gossipKey },
      })
      io.log('info', 'security', 'the new cluster is secured from the start')
    }
    await removeFounding(io.disk)
    this.#founding = undefined
  }

  async #follow(): Promise<void> {
    const { store, io, node, forward, replication } = this.#options
    const { security } = store.security
    if (this.#isLeaving) return
    // With a leader the servers still take this agent: its connection is older, or they ask for no certificates yet.
    if (this.hasCertificateEnded && replication.leader === '') await this.#fetchSuccessor()
    if (security === undefined) return
    await this.#renewIdentity(security)
    if (this.#applied < security.stage) await this.#apply(security)
    await this.#holders.recordSelf()
    const { stage, target } = security
    const reported = `${stage} in ${replication.term}`
    const isSettled = stage >= target && stage !== securityStages.tokens
    if (isSettled && reported === this.#reported) return
    const tokenless = this.#tokenless.list(io.clock.now())
    const arrival: Arrival = { node, stage, ...(stage === securityStages.tokens && { tokenless }) }
    await forward.requestLeader('arrived', arrival, async () => this.#progress.onArrival(arrival))
    this.#reported = reported
  }

  /** Asks each server in turn: with a certificate that has ended, this agent does not learn which one leads. @throws Refused */
  async #fetchSuccessor(): Promise<void> {
    const { certificates, rpc, pools, acl, addresses } = this.#options
    const known = this.#identity as HostIdentity
    const key = certificates.newKey()
    const publicKey = certificates.publicKey(key)
    const request: SuccessorRequest = { publicKey, addresses, tokenKey: acl.signInKey(known.agentToken) }
    let reason = 'no known servers'
    for (const { rpcAddress } of pools.servers()) {
      const answer = await rpc
        .request(rpcAddress, 'successor', request, successorTimeout)
        .catch((error: Error) => error)
      if (typeof answer === 'string')
        return this.#useIdentity({ ...known, tls: { ...known.tls, certificate: answer, key } })
      reason = (answer as Error).message
    }
    throw new Refused(
      `this agent's certificate has expired and could not be renewed (${reason}); create a ` +
        'join token on a server with "registry secure join-token -client", then stop this agent ' +
        'and pass the token to "registry secure join" on this host',
    )
  }

  /** Grants only a certificate, for the same name and role: no tokens and no gossip keys. */
  async #grantSuccessor(body: unknown, proof: PeerProof | undefined): Promise<string> {
    const { io, store, forward } = this.#options
    const fields = { publicKey: 'string', addresses: 'object', tokenKey: 'string' } as const
    const { publicKey, addresses, tokenKey } = parseFields<SuccessorRequest>(body, fields)
    const node = proof?.node
    if (node === undefined) throw new Refused('the certificate does not belong to a host in this cluster')
    // This server may not know of a removal yet.
    await forward.waitUntilFresh(false)
    const token = store.acl.tokenByHash(signInKeyHash(io.cipher.sha256, tokenKey))
    const isOfAgent = token !== undefined && token.nodeIdentities.length > 0
    if (!isOfAgent || !sameName(hostOf(token, store.acl) ?? '', node)) {
      throw new Refused('this host was removed from the cluster, or its agent token was deleted')
    }
    io.log('info', 'security', "renewing a host's expired certificate", { node })
    return this.#grants.certificateFor({ node, role: 'client', publicKey, addresses, withTokens: false })
  }

  async #useIdentity(identity: HostIdentity): Promise<void> {
    const { io, acl, pools } = this.#options
    await saveIdentity(io.disk, identity)
    this.#identity = identity
    acl.tokens.useHostToken(identity.agentToken)
    this.#options.useTls(clusterTls(identity))
    pools.lan.setTag(rotationTag, identity.rotationStep?.toString())
    io.log('info', 'security', "this host received a new certificate from the cluster's CA")
  }

  /** Fetches a certificate or tokens where this host has no valid ones, and the secrets of each step of a rotation. */
  async #renewIdentity(security: ClusterSecurity): Promise<void> {
    const { io, certificates, node, server, addresses, forward } = this.#options
    const known = this.#identity
    const isExpired = known !== undefined && certificates.facts(known.tls.certificate).until <= io.clock.wall()
    // No other server would answer this one; it has the authority's key itself. Tokens can wait.
    const isAlone = server && isExpired
    const withTokens = !isAlone && (await this.#lacksTokens())
    if (known !== undefined && !withTokens && this.#isCurrent(known, security)) return
    const key = certificates.newKey()
    const request: IdentityRequest = {
      node,
      role: server ? 'server' : 'client',
      publicKey: certificates.publicKey(key),
      addresses,
      withTokens,
      rotationStep: known?.rotationStep ?? 0,
    }
    if (isAlone) {
      const certificate = await this.#grants.certificateFor(request)
      return this.#useIdentity({ ...known, tls: { ...known.tls, certificate, key } })
    }
    const grant = await forward.requestLeader('identity', request, () => this.#grants.grant(request))
    await this.#useGrant(grant as IdentityGrant, key)
  }

  /** The identity is saved last, so its step says that the host has all the secrets of that step. */
  async #useGrant(grant: IdentityGrant, key: string): Promise<void> {
    const { io, forward, keyrings } = this.#options
    const known = this.#identity
    const steps = (grant.rotationStep ?? 0) - (known?.rotationStep ?? 0)
    if (steps < 0) throw new Refused("the leader has not caught up with the rotation of the cluster's secrets")
    if (steps > 0) {
      // DNS would fail if the agent used a token that its own state does not have yet.
      await forward.waitUntilFresh(false)
      await replaceKeys(keyrings, grant.gossipKeys)
    }
    await saveHostTokens(io.disk, grant.tokens)
    await this.#useIdentity({
      stage: known?.stage ?? securityStages.certificates,
      tls: { authorities: grant.authority, certificate: grant.certificate, key },
      agentToken: grant.tokens.agent ?? known?.agentToken ?? '',
      rotationStep: grant.rotationStep,
    })
    this.#gossipKey = grant.gossipKeys[0] ?? this.#gossipKey
  }

  /** Whether the identity has the cluster's authorities, is not half expired, and is for this host's current name and addresses. */
  #isCurrent({ tls, rotationStep: ownStep = 0 }: HostIdentity, security: ClusterSecurity): boolean {
    const { io, certificates, node, server, addresses, datacenter, domain } = this.#options
    const { from, until, names, addresses: certified } = certificates.facts(tls.certificate)
    const known = new Set([...names, ...certified.map((address) => canonicalIp(address) ?? address)])
    const wanted = certificateNames({ node, role: server ? 'server' : 'client', datacenter, domain })
    const step = rotationStep(security.rotation)
    // After a start the state may be behind what this host has reached already.
    const hasAuthorities =
      ownStep > step || (ownStep === step && tls.authorities === trustedAuthorities(security).join(''))
    return (
      hasAuthorities &&
      io.clock.wall() < (from + until) / 2 &&
      // If the clock was set back, no peer would accept the certificate.
      io.clock.wall() >= from &&
      [...wanted, ...addresses.map((address) => canonicalIp(address) ?? address)].every((name) => known.has(name))
    )
  }

  /** Whether this host lacks tokens, as it also does after a snapshot restore, which replaces the cluster's tokens. */
  async #lacksTokens(): Promise<boolean> {
    const { store, forward, acl } = this.#options
    const secret = this.#identity?.agentToken ?? ''
    if (secret === '') return true
    const isKnown = () => store.acl.tokenByHash(acl.digest(secret)) !== undefined
    if (isKnown()) return false
    // This host may only be behind.
    await forward.waitUntilFresh(false)
    return !isKnown()
  }

  async #apply(security: ClusterSecurity): Promise<void> {
    const { io, pools, keyrings, acl } = this.#options
    const known = this.#identity as HostIdentity
    // After a start the state may be behind what this host has reached already.
    const stage = Math.max(known.stage, security.stage) as SecurityStage
    const identity = { ...known, stage }
    await saveIdentity(io.disk, identity)
    this.#identity = identity
    this.#options.useTls(clusterTls(identity))
    if (connectionRules(stage).verifyIncoming && this.#options.server && this.#options.takesPlain()) {
      throw new Refused(
        "this server's custom TLS configuration accepts agents without a certificate; set verify_incoming_rpc, or remove cert_file, key_file and ca_file",
      )
    }
    const key = keyrings.lan?.keyring.texts[0] ?? this.#gossipKey
    if (key === undefined) throw new Refused('the leader has not sent the gossip encryption key yet')
    await pools.protection.change(key, connectionRules(stage))
    acl.useStage(stage)
    this.#applied = stage
    io.log('info', 'security', "applied the cluster's security settings on this host", { stage })
  }

  /** An open cluster gives any host a certificate. Later a host must show one, and a client cannot get a server's. */
  async #grantTo(request: IdentityRequest, proof: PeerProof | undefined): Promise<IdentityGrant> {
    this.#expectHost(proof, request.role)
    if (proof?.node !== undefined && !sameName(proof.node, request.node)) {
      throw new Refused(`this host joined as ${proof.node}; to use a different name, join the host again`)
    }
    // The old certificate of a former host is still trusted, but gossip does not admit that host.
    const isRotating = (this.#options.store.security.security?.rotation?.phase ?? 'idle') !== 'idle'
    const sender = proof?.role === 'server' ? String(request.admittedBy ?? request.node) : request.node
    if (isRotating && !this.#members().some((member) => sameName(member.name, sender) && isLive(member))) {
      throw new Refused(`${sender} is not a running member, so it gets no secrets during a rotation`)
    }
    return this.#grants.grant(request)
  }

  #expectHost(proof: PeerProof | undefined, role: 'server' | 'client'): void {
    if ((this.#options.store.security.security?.stage ?? 0) < securityStages.incoming) return
    if (proof === undefined) throw new Refused('this cluster accepts new hosts only with a join token')
    const isServer = proof.role === 'server' && proof.datacenter === this.#options.datacenter
    if (role === 'server' && !isServer) {
      throw new Refused(
        'this host joined as a client agent; to make it a server, join it again with a server join token',
      )
    }
  }
}

const sameName = (one: NodeName, other: NodeName) => one.toLowerCase() === other.toLowerCase()

function identityRequest(body: unknown): IdentityRequest {
  const request = parseFields<IdentityRequest>(body, {
    node: 'string',
    role: 'string',
    publicKey: 'string',
    addresses: 'object',
    withTokens: 'boolean',
  })
  if (!Number.isSafeInteger(request.rotationStep ?? 0)) throw new BadRequest('expected the rotation step as a number')
  if (request.role !== 'server' && request.role !== 'client') throw new Refused('the role must be server or client')
  return request
}
