/** A token with the rules of all that it has, as Consul's `acl token read -expanded` prints it. */

import { identityPolicy, templatePolicy } from '../../../acl/implied-policies.ts'
import type { AclGrantsShape, AclTokenShape, ExpandedTokenShape } from '../../../api/acl-shapes.ts'
import { linesOf } from '../../../lib/one-line.ts'
import { CommandFailed } from '../../command.ts'
import { printedAsJson } from '../../format-flag.ts'
import type { AclInvocation } from './acl-flags.ts'
import { datacentersText, nodeText, serviceText, tokenHead } from './acl-text.ts'

/** @throws CommandFailed for the answer of an agent that cannot expand: the token would seem to have no rights */
export function printExpandedToken(call: AclInvocation, token: AclTokenShape | ExpandedTokenShape): void {
  if (!('ExpandedPolicies' in token)) {
    throw new CommandFailed(
      'The servers run a version of Consul that does not support -expanded; upgrade them, or use "acl policy read"',
    )
  }
  if (printedAsJson(call, token)) return
  const roles = (token.ExpandedRoles ?? []).map((role) => [
    `Role Name: ${role.Name}`,
    ...indented([`ID: ${role.ID}`, `Description: ${role.Description}`, ...grantLines(role, token)]),
  ])
  const lines = [
    ...tokenHead(token, call.flags.meta),
    ...grantLines(token, token),
    ...block('Roles', roles),
    ...(token.Rules ? ['Rules:', ...linesOf(token.Rules)] : []),
    '=== End of Authorizer Layer 0: Token ===',
    '=== Start of Authorizer Layer 2: Agent Configuration Defaults (Inherited) ===',
    'Description: Settings of the agent that resolved the token; other agents may be configured differently',
    `Resolved By Agent: ${JSON.stringify(token.ResolvedByAgent)}`,
    '',
    `Default Policy: ${token.AgentACLDefaultPolicy}`,
    '\tDescription: Applies when no rule matches (acl.default_policy)',
    '',
    `Down Policy: ${token.AgentACLDownPolicy}`,
    '\tDescription: Applies while the agent cannot reach a server (acl.down_policy)',
    '',
  ]
  call.out(lines)
}

function grantLines(grants: AclGrantsShape, { ExpandedPolicies }: ExpandedTokenShape): string[] {
  const policies = (grants.Policies ?? [])
    .flatMap((link) => ExpandedPolicies?.find(({ ID }) => ID === link.ID) ?? [])
    .map(({ ID, Name, Description: description, Rules: rules = '' }) =>
      entry(`Policy Name: ${Name}`, { description, rules }, `ID: ${ID}`),
    )
  const services = (grants.ServiceIdentities ?? []).map((each) =>
    entry(`Name: ${serviceText(each)}`, identityPolicy('service', each.ServiceName, [])),
  )
  const nodes = (grants.NodeIdentities ?? []).map((each) =>
    entry(`Name: ${nodeText(each)}`, identityPolicy('node', each.NodeName, [])),
  )
  const templates = (grants.TemplatedPolicies ?? []).map(({ TemplateName, TemplateVariables, Datacenters }) => {
    const name = TemplateVariables?.name ?? ''
    const policy = templatePolicy({ template: TemplateName, name, datacenters: [] })
    return entry(TemplateName, policy, ...(name === '' ? [] : [`Name: ${name}`]), datacentersText(Datacenters))
  })
  return [
    ...block('Policies', policies),
    ...block('Service Identities', services),
    ...block('Node Identities', nodes),
    ...block('Templated Policies', templates),
  ]
}

function entry(title: string, policy: { description: string; rules: string }, ...details: string[]): string[] {
  const rules = linesOf(policy.rules.trim())
  return [title, ...indented([...details, `Description: ${policy.description}`, 'Rules:', ...indented(rules)]), '']
}

const block = (label: string, entries: readonly string[][]) =>
  entries.length === 0 ? [] : [`${label}:`, ...indented(entries.flat())]

const indented = (lines: readonly string[]) => lines.map((line) => line && `\t${line}`)
