/** The leader's grants to a host of the protected cluster: a certificate, the gossip keys, and tokens for its programs. */

import { newSecret, secretHash } from '../../acl/secret-hash.ts'
import type { CertificateAuthority, CertificateRequest } from '../../certificates/certificate-authority.ts'
import { Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { NodeName } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { Rotation } from '../../store/secret-rotation.ts'
import type { StoreView } from '../../store/view.ts'
import type { Keyrings } from '../encryption/keyring-file.ts'
import type { Forward } from '../rpc/forward.ts'
import { type HostTokenPolicy, type HostTokens, hostTokenDescription, hostTokenPolicies } from './host-tokens.ts'
import type { IdentityGrant, IdentityRequest } from './identity-grant.ts'
import { desiredGossipKeys, replacesTokens, rotationStep, trustedAuthorities } from './rotation-steps.ts'

/** How certificates are made; the process has it, a simulation has none. */
export interface CertificateMaker {
  /** A new private key in PEM format. */
  newKey(): string
  /** The public part, in PEM format. */
  publicKey(key: string): string
  issue(authority: CertificateAuthority, request: CertificateRequest): Promise<string>
  newAuthority(commonName?: string): Promise<CertificateAuthority>
  /** The SHA-256 of the certificate, in hex. */
  fingerprint(certificate: string): string
  /** The validity is in milliseconds since 1970. */
  facts(certificate: string): { from: number; until: number; names: readonly string[]; addresses: readonly string[] }
}

interface IdentityGrantOptions {
  io: Pick<Io, 'clock' | 'random' | 'cipher'>
  view: Pick<StoreView, 'security' | 'acl'>
  forward: Pick<Forward, 'proposeOwn' | 'waitUntilFresh'>
  keyrings: Keyrings
  datacenter: string
  /** The DNS domain, without a final dot. */
  domain: string
  certificates: CertificateMaker
}

/** The validity of a certificate. It is renewed at half of this, so a host may be off for a week. */
const certificateDays = 14

export class IdentityGrants {
  readonly #options: IdentityGrantOptions
  /** The grants that are under way, by their request. */
  readonly #pending = new Map<string, Promise<IdentityGrant>>()

  constructor(options: IdentityGrantOptions) {
    this.#options = options
  }

  /**
   * As the leader. A retry shares the grant that is under way: a second one would take as long, and replace its tokens.
   * @throws Refused while the cluster has no authority; NotLeader
   */
  grant(request: IdentityRequest): Promise<IdentityGrant> {
    const key = JSON.stringify(request)
    const grant = this.#pending.get(key) ?? this.#newGrant(request).finally(() => this.#pending.delete(key))
    this.#pending.set(key, grant)
    return grant
  }

  async #newGrant(request: IdentityRequest): Promise<IdentityGrant> {
    const { view, keyrings } = this.#options
    const { security } = view.security
    if (security === undefined) throw new Refused('this cluster has no CA; run "registry secure" first')
    const { stage, rotation } = security
    const step = rotationStep(rotation)
    const gossipKeys = desiredGossipKeys(security, keyrings.lan?.keyring.texts ?? [security.gossipKey ?? ''])
    const certificate = await this.certificateFor(request)
    const withTokens = request.withTokens || replacesTokens(request.rotationStep ?? 0, step)
    const tokens = withTokens ? await this.#hostTokens(request.node, rotation) : {}
    const authority = trustedAuthorities(security).join('')
    return { stage, authority, certificate, gossipKeys, tokens, ...(step > 0 && { rotationStep: step }) }
  }

  /** Issues a certificate. Works on any server: all of them have the authority's key. */
  async certificateFor({ node, role, publicKey, addresses }: IdentityRequest): Promise<string> {
    const { io, view, datacenter, domain, certificates } = this.#options
    const { certificate = '', privateKey } = view.security.security?.authority ?? {}
    if (privateKey === undefined) throw new Refused("this agent does not have the CA's private key")
    return certificates.issue(
      { certificate, privateKey },
      {
        key: publicKey,
        commonName: `${role}.${datacenter}.${domain}`,
        dnsNames: certificateNames({ node, role, datacenter, domain }),
        addresses: [...new Set(['127.0.0.1', ...addresses])],
        // Every agent serves HTTPS.
        usages: ['server', 'client'],
        days: certificateDays,
        now: io.clock.wall(),
      },
    )
  }

  /**
   * Creates new tokens each time, since secrets are not shown again, and deletes the host's former ones. The writes share their
   * commits: one by one, on a slow disk, they would outlast a forwarded request.
   */
  async #hostTokens(node: NodeName, rotation: Rotation | undefined): Promise<HostTokens> {
    // A new leader may not have applied the tokens that its predecessor made for the same request.
    await this.#options.forward.waitUntilFresh(false)
    const secrets = hostTokenPolicies.map(
      async (policy) => [policy.name, await this.#hostToken(node, policy, rotation)] as const,
    )
    return Object.fromEntries(await Promise.all(secrets))
  }

  async #hostToken(node: NodeName, policy: HostTokenPolicy, rotation: Rotation | undefined): Promise<string> {
    const { io, view, datacenter } = this.#options
    const description = hostTokenDescription(policy.name, node)
    const policyId = await this.#policyId(policy)
    const tokensSince = rotation?.tokensSince ?? 0
    // The host's programs use the tokens from before a rotation until the rotation retires them.
    const former = view.acl
      .tokens()
      .filter((token) => token.description === description && token.policies.includes(policyId))
      .filter(({ created }) => created >= tokensSince)
    const secret = newSecret(io.cipher.randomBytes)
    await this.#write({
      type: 'acl.token.set',
      create: true,
      token: {
        accessor: io.random.uuid(),
        hash: secretHash(io.cipher.sha256, secret),
        secret,
        description,
        policies: [policyId],
        roles: [],
        serviceIdentities: [],
        nodeIdentities: policy.name === 'agent' ? [{ node, datacenter }] : [],
        local: false,
        created: Math.max(Math.round(io.clock.wall()), tokensSince),
        expires: 0,
      },
    })
    await Promise.all(former.map(({ accessor }) => this.#write({ type: 'acl.token.delete', accessor })))
    return secret
  }

  /** The id of a program's policy. An existing one keeps its rules: an operator may have changed them. */
  async #policyId({ name: program, description, rules }: HostTokenPolicy): Promise<string> {
    const { io, view } = this.#options
    const name = `rollcall-${program}`
    const known = view.acl.policyByName(name)
    if (known !== undefined) return known.id
    const id = io.random.uuid()
    await this.#write({
      type: 'acl.policy.set',
      create: true,
      policy: { id, name, description, rules, datacenters: [] },
    })
    return id
  }

  /** @throws Refused with the reason of the state */
  async #write(command: Command): Promise<void> {
    const { result } = await this.#options.forward.proposeOwn(command)
    if ('error' in result) throw new Refused(result.error)
  }
}

interface CertificateOwner {
  node: NodeName
  role: 'server' | 'client'
  datacenter: string
  domain: string
}

/** The names under which clients reach a host, and by which other agents know it. */
export function certificateNames({ node, role, datacenter, domain }: CertificateOwner): string[] {
  const inDatacenter = `${role}.${datacenter}.${domain}`
  return [
    inDatacenter,
    `${node}.${inDatacenter}`,
    `${node}.node.${datacenter}.${domain}`,
    `${node}.node.${domain}`,
    // The names that DNS has for the servers.
    ...(role === 'server' ? [`consul.service.${datacenter}.${domain}`, `consul.service.${domain}`] : []),
    'localhost',
  ]
}
