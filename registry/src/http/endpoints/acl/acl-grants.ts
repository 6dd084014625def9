/** Policies, roles, identities and templates in the body of a token or role. They are named by id or name, and stored by id. */
import type { AclView, Grants, TemplatedPolicy } from '../../../acl/model.ts'
import { isIdentityName, templateError } from '../../../acl/policy-templates.ts'
import { Refused } from '../../../errors.ts'
import { JsonFields } from '../../json/decode-json.ts'
import { rejectUnknownFields } from '../../json/unknown-fields.ts'
import { aclId } from './acl-requests.ts'

export const grantFields = ['Policies', 'ServiceIdentities', 'NodeIdentities', 'TemplatedPolicies'] as const

/** @param owner for messages @throws BadRequest, Refused in Consul's words */
export function grantsOf(fields: JsonFields, view: AclView, owner: 'token' | 'role', isLocal = false): Grants {
  const templated = templatedPolicies(fields, isLocal)
  return {
    policies: linkedIds(fields, 'Policies', 'policy', {
      byId: (id) => view.policy(id),
      byName: (name) => view.policyByName(name),
    }),
    serviceIdentities: serviceIdentities(fields, owner, isLocal),
    nodeIdentities: nodeIdentities(fields, owner),
    ...(templated.length > 0 && { templatedPolicies: templated }),
  }
}

/** @throws BadRequest, Refused in Consul's words */
export function rolesOf(fields: JsonFields, view: AclView): string[] {
  return linkedIds(fields, 'Roles', 'role', { byId: (id) => view.role(id), byName: (name) => view.roleByName(name) })
}

interface LinkedRows {
  byId(id: string): { id: string } | undefined
  byName(name: string): { id: string } | undefined
}

/** The ids of the linked policies or roles, without duplicates. */
function linkedIds(fields: JsonFields, list: string, kind: 'policy' | 'role', rows: LinkedRows): string[] {
  const ids = fields.list(list).map((each) => {
    const link = new JsonFields(each, '')
    const [id, name] = [link.text('ID'), link.text('Name')]
    const lookup = `Error looking up ${kind} for id ${JSON.stringify(id)}: failed acl ${kind} lookup`
    const found = id === '' ? rows.byName(name) : rows.byId(aclId(id, lookup))
    if (found !== undefined) return found.id
    const wanted = id === '' ? `name ${JSON.stringify(name)}` : `ID ${JSON.stringify(id)}`
    throw new Refused(`No such ACL ${kind} with ${wanted}`)
  })
  return [...new Set(ids)]
}

/** A misspelled `Datacenters` would make the grant count everywhere. @throws BadRequest */
function knownFields<Field extends string>(value: unknown, names: readonly Field[]): JsonFields<Field> {
  const fields = new JsonFields<Field>(value, '')
  rejectUnknownFields(value, names)
  return fields
}

const allowed = "Only alphanumeric characters, '-' and '_' are allowed"

const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]) => (a < b ? -1 : a > b ? 1 : 0)

/** One identity for each service, sorted. One without datacenters counts everywhere, whatever the others say. */
function serviceIdentities(fields: JsonFields, owner: string, isLocal: boolean): Grants['serviceIdentities'] {
  const byService = new Map<string, string[]>()
  for (const each of fields.list('ServiceIdentities')) {
    const identity = knownFields(each, ['ServiceName', 'Datacenters'])
    const [service, datacenters] = [identity.text('ServiceName'), identity.texts('Datacenters')]
    if (service === '') throw new Refused(`Service identity is missing the service name field on this ${owner}`)
    const named = `Service identity ${JSON.stringify(service)}`
    if (isLocal && datacenters.length > 0) {
      throw new Refused(`${named} cannot specify a list of datacenters on a local token`)
    }
    if (!isIdentityName(service)) throw new Refused(`${named} has an invalid name. ${allowed}`)
    const before = byService.get(service)
    const isEverywhere = datacenters.length === 0 || before?.length === 0
    const merged = before ?? []
    for (const datacenter of datacenters) merged.push(datacenter)
    byService.set(service, isEverywhere ? [] : merged)
  }
  return [...byService].sort(byKey).map(([service, all]) => ({ service, datacenters: [...new Set(all)].sort() }))
}

function nodeIdentities(fields: JsonFields, owner: string): Grants['nodeIdentities'] {
  const found = new Map<string, Grants['nodeIdentities'][number]>()
  for (const each of fields.list('NodeIdentities')) {
    const identity = knownFields(each, ['NodeName', 'Datacenter'])
    const [node, datacenter] = [identity.text('NodeName'), identity.text('Datacenter')]
    if (node === '') throw new Refused(`Node identity is missing the node name field on this ${owner}`)
    if (datacenter === '') throw new Refused(`Node identity is missing the datacenter field on this ${owner}`)
    if (!isIdentityName(node)) throw new Refused(`Node identity has an invalid name. ${allowed}`)
    found.set(`${node} ${datacenter}`, { node, datacenter })
  }
  return [...found].sort(byKey).map(([, identity]) => identity)
}

/** The templated policies in the given order, without duplicates. */
function templatedPolicies(fields: JsonFields, isLocal: boolean): TemplatedPolicy[] {
  const found = new Map<string, TemplatedPolicy>()
  for (const each of fields.list('TemplatedPolicies')) {
    const given = knownFields(each, ['TemplateName', 'TemplateID', 'TemplateVariables', 'Datacenters'])
    const [template, datacenters] = [given.text('TemplateName'), given.texts('Datacenters')]
    const use = { template, name: templateVariable(given.any('TemplateVariables')), datacenters }
    const problem = templateError(use)
    if (problem !== undefined) throw new Refused(problem)
    if (isLocal && datacenters.length > 0) {
      throw new Refused(`templated policy "${template}" cannot specify a list of datacenters on a local token`)
    }
    found.set(JSON.stringify(use), use)
  }
  return [...found.values()]
}

/** The name in `{"Name":"web"}`; '' for none. @throws BadRequest */
export function templateVariable(variables: unknown): string {
  return knownFields(variables, ['Name']).text('Name')
}
