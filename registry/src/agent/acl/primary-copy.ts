/**
 * Makes the policies, roles and tokens of this datacenter those of the primary one, command by command. Rows that
 * others refer to are written first and deleted last. Local tokens are left alone, here and there.
 */

import { policyHash, roleHash, tokenHash } from '../../acl/content-hash.ts'
import {
  type AclPolicyDefinition,
  type AclRoleDefinition,
  type AclToken,
  type AclTokenDefinition,
  type AclView,
  anonymousAccessor,
  type Grants,
  managementPolicyId,
  readOnlyPolicyId,
} from '../../acl/model.ts'
import type { AclPolicyShape, AclRoleShape, AclTokenShape } from '../../api/acl-shapes.ts'
import type { AclCommand } from '../../store/acl/acl-commands.ts'
import type { Result } from '../../store/command.ts'
import { isCopyOfLocalToken } from '../migrations/copied-tokens.ts'
import type { PrimaryReader } from './primary-reader.ts'
import { policyOf, roleOf, tokenOf, wallTime } from './primary-rows.ts'
import { rowDifferences } from './row-differences.ts'

interface PrimaryLists {
  policies: AclPolicyShape[]
  roles: AclRoleShape[]
  /** The primary's tokens; undefined: tokens are not copied. */
  tokens: AclTokenShape[] | undefined
}

interface PrimaryCopyOptions {
  view: () => AclView
  digest: (text: string) => string
  reader: Pick<PrimaryReader, 'row'>
  /** @throws NotLeader, LeadershipLost */
  propose: (command: AclCommand) => Promise<{ result: Result }>
}

/** How many rows are read at the same time. */
const readsMax = 8
const hiddenSecret = '<hidden>'

const isBuiltin = (id: string): boolean => id === managementPolicyId || id === readOnlyPolicyId

export class PrimaryCopy {
  readonly #options: PrimaryCopyOptions
  /** Writes that the state did not allow in this run. */
  #refusals: string[] = []
  #written = 0

  constructor(options: PrimaryCopyOptions) {
    this.#options = options
  }

  /** Resolves to the number of changes. @throws Error for rows that cannot be copied, after all others were */
  async update({ policies, roles, tokens }: PrimaryLists, signal: AbortSignal): Promise<number> {
    this.#refusals = []
    this.#written = 0
    const { digest } = this.#options
    const acl = this.#options.view()
    const policyChanges = rowDifferences(policies.map(listedRow), acl.policies(), (row) => policyHash(row, digest))
    const roleChanges = rowDifferences(roles.map(listedRow), acl.roles(), (row) => roleHash(row, digest))
    const tokenChanges = tokens && this.#tokenChanges(tokens, acl)
    const goneTokens = new Set(tokenChanges?.gone.map(({ id }) => id))
    try {
      // A name that moves from one row to another is free in between.
      for (const row of policyChanges.inTheWay) await this.#setPolicy({ ...row, name: row.id })
      await this.#forEach(policyChanges.changed, (id) => this.#readPolicy(id, signal))
      for (const row of roleChanges.inTheWay) await this.#setRole({ ...row, name: row.id })
      const changedRoles = new Set(roleChanges.changed)
      for (const role of roles) if (changedRoles.has(role.ID)) await this.#setRole(roleOf(role))
      await this.#forEach(tokenChanges?.changed ?? [], (id) => this.#readToken(id, goneTokens, signal))
    } finally {
      // Also if the primary was lost halfway: tokens revoked there must not stay valid here.
      for (const accessor of goneTokens) await this.#write({ type: 'acl.token.delete', accessor }, accessor)
      for (const { id } of roleChanges.gone) await this.#write({ type: 'acl.role.delete', id }, id)
      // A primary may lack a built-in policy.
      for (const { id } of policyChanges.gone)
        if (!isBuiltin(id)) await this.#write({ type: 'acl.policy.delete', id }, id)
    }
    const [first] = this.#refusals
    if (first === undefined) return this.#written
    const others = this.#refusals.length === 1 ? '' : `, and ${this.#refusals.length - 1} more`
    throw new Error(`could not replicate ${first}${others}`)
  }

  #tokenChanges(all: readonly AclTokenShape[], acl: AclView) {
    const { digest } = this.#options
    const tokens = all.filter(({ Local }) => !Local)
    const listed = new Map(all.map((token) => [token.AccessorID, token]))
    const isListed = (token: AclToken) => {
      const original = listed.get(token.accessor)
      return original !== undefined && (!original.Local || isCopyOfLocalToken(token, original))
    }
    const ours = acl
      .tokens()
      .filter((token) => isListed(token) || !(token.local || token.accessor === anonymousAccessor))
      .map((token) => ({ token, id: token.accessor, name: token.accessor }))
    // A token that was recreated under the same accessor has another time, and another secret.
    const theirs = tokens.map(({ AccessorID, Hash, CreateTime }) => {
      return { id: AccessorID, name: AccessorID, hash: `${Hash} ${wallTime(CreateTime)}` }
    })
    return rowDifferences(theirs, ours, ({ token }) => `${tokenHash(token, digest)} ${token.created}`)
  }

  /** Reads several rows at a time, and writes them in order. @param read resolves to a function that writes the row */
  async #forEach(ids: readonly string[], read: (id: string) => Promise<(() => Promise<void>) | undefined>) {
    for (let at = 0; at < ids.length; at += readsMax) {
      for (const write of await Promise.all(ids.slice(at, at + readsMax).map(read))) await write?.()
    }
  }

  async #readPolicy(id: string, signal: AbortSignal) {
    const found = await this.#options.reader.row<AclPolicyShape>('policy', id, signal)
    return found && (() => this.#setPolicy(policyOf(found)))
  }

  async #setPolicy(policy: AclPolicyDefinition): Promise<void> {
    const { view, digest } = this.#options
    const known = view().policy(policy.id)
    // The rules of a built-in policy belong to the build: another one may write them in other words.
    const next = known !== undefined && isBuiltin(known.id) ? { ...policy, rules: known.rules } : policy
    // The primary's list may have another hash for the same content.
    if (known !== undefined && policyHash(known, digest) === policyHash(next, digest)) return
    const command = { type: 'acl.policy.set', policy: next, create: known === undefined } as const
    await this.#write(command, `policy ${JSON.stringify(policy.name)}`)
  }

  async #setRole(given: AclRoleDefinition): Promise<void> {
    const { view, digest } = this.#options
    const known = view().role(given.id)
    const role = { ...given, policies: this.#knownPolicies(given) }
    if (known !== undefined && roleHash(known, digest) === roleHash(role, digest)) return
    await this.#write({ type: 'acl.role.set', role, create: known === undefined }, `role ${JSON.stringify(role.name)}`)
  }

  /** The lists are read at different moments: policies created after the first list come with the next run. */
  #knownPolicies({ policies }: Grants): string[] {
    return policies.filter((id) => this.#options.view().policy(id) !== undefined)
  }

  async #readToken(accessor: string, gone: ReadonlySet<string>, signal: AbortSignal) {
    const found = await this.#options.reader.row<AclTokenShape>('token', accessor, signal)
    if (found === undefined) return undefined
    const secret = found.SecretID ?? hiddenSecret
    if (secret === hiddenSecret) {
      throw new Error('failed to retrieve unredacted tokens - replication token in use does not grant acl:write')
    }
    return () => this.#setToken(tokenOf(found, secret, this.#options.digest), gone)
  }

  /** @param gone accessors of tokens that are about to be deleted */
  async #setToken(given: AclTokenDefinition, gone: ReadonlySet<string>): Promise<void> {
    const { view, digest } = this.#options
    const acl = view()
    const roles = given.roles.filter((id) => acl.role(id) !== undefined)
    const token = { ...given, roles, policies: this.#knownPolicies(given) }
    const named = `token ${token.accessor}`
    const known = acl.token(token.accessor)
    const isSame = known !== undefined && isSameToken(known, token)
    if (isSame && tokenHash(known, digest) === tokenHash(token, digest)) return
    // Tokens of several datacenters may share a secret: the primary's replaces ours without a gap.
    const namesake = acl.tokenByHash(token.hash)
    const replaced = [isSame ? undefined : known, namesake && gone.has(namesake.accessor) ? namesake : undefined]
    for (const old of replaced) {
      if (old !== undefined) await this.#write({ type: 'acl.token.delete', accessor: old.accessor }, named)
    }
    await this.#write({ type: 'acl.token.set', token, create: !isSame }, named)
  }

  async #write(command: AclCommand, named: string): Promise<void> {
    const { result } = await this.#options.propose(command)
    if ('error' in result) this.#refusals.push(`${named}: ${result.error}`)
    else this.#written++
  }
}

const listedRow = ({ ID, Name, Hash }: AclPolicyShape | AclRoleShape) => ({ id: ID, name: Name, hash: Hash })

/** Compares the fields of a token that never change. */
function isSameToken(known: AclToken, token: AclTokenDefinition): boolean {
  if (known.accessor === anonymousAccessor) return true
  return known.hash === token.hash && known.local === token.local && known.created === token.created
}
