/** Tokens, policies and roles as Consul prints them, which scripts parse, as lines or as JSON. */

import type {
  AclGrantsShape,
  AclPolicyShape,
  AclRoleShape,
  AclTokenShape,
  NodeIdentityShape,
  ServiceIdentityShape,
} from '../../../api/acl-shapes.ts'
import { linesOf } from '../../../lib/one-line.ts'
import { printedAsJson } from '../../format-flag.ts'
import { shownData } from '../../shown-data.ts'
import type { AclInvocation } from './acl-flags.ts'

type Row = { Hash?: string; CreateIndex: number; ModifyIndex: number }

const metaOf = ({ Hash = '', CreateIndex, ModifyIndex }: Row): [string, string][] => [
  ['Hash', Buffer.from(Hash, 'base64').toString('hex')],
  ['Create Index', String(CreateIndex)],
  ['Modify Index', String(ModifyIndex)],
]

export const fields = (rows: readonly [label: string, text: string][], width: number) =>
  rows.map(([label, text]) => `${`${label}:`.padEnd(width)}${text}`)

/** The index rows that `-meta` adds for entries without a hash. */
export const indexRows = (call: AclInvocation, row: Row): [string, string][] =>
  call.flags.meta ? metaOf(row).slice(1) : []

/** A token with the fields in Consul's order. */
const tokenJson = ({ CreateIndex, ModifyIndex, ...token }: AclTokenShape) => ({ CreateIndex, ModifyIndex, ...token })

export function printToken(call: AclInvocation, token: AclTokenShape): void {
  if (printedAsJson(call, tokenJson(token))) return
  call.out([...tokenLines(token, call.flags.meta), ''])
}

export function printTokens(call: AclInvocation, tokens: readonly AclTokenShape[]): void {
  const listed = tokens.map((token) => ({ ...token, Legacy: token.Legacy ?? false }))
  if (printedAsJson(call, listed.map(tokenJson))) return
  for (const token of listed) call.out([...tokenLines(token, call.flags.meta), ''])
}

function tokenLines(token: AclTokenShape, isWithMeta = false): string[] {
  const { Roles, Rules } = token
  return [...tokenHead(token, isWithMeta), ...grantLines(token, Roles), ...(Rules ? ['Rules:', ...linesOf(Rules)] : [])]
}

export function tokenHead(token: AclTokenShape, isWithMeta = false): string[] {
  const { AuthMethod, ExpirationTime } = token
  const rows: [string, string | undefined][] = [
    ['AccessorID', token.AccessorID],
    ['SecretID', token.SecretID],
    ['Name', token.Name],
    ['Description', token.Description],
    ['Local', String(token.Local)],
    ['Auth Method', AuthMethod ? `${AuthMethod} (Namespace: )` : undefined],
    ['Create Time', goTime(token.CreateTime)],
    ['Expiration Time', ExpirationTime && goTime(ExpirationTime)],
    ['Legacy', token.Legacy?.toString()],
    ...(isWithMeta ? metaOf(token) : []),
  ]
  return fields(
    rows.filter((row): row is [string, string] => row[1] !== undefined),
    18,
  )
}

export function printPolicy(call: AclInvocation, policy: AclPolicyShape): void {
  const { ID, Name, Description, Rules, Datacenters = null, Warnings = [], ...row } = policy
  for (const warning of Warnings) call.err(`Warning: ${warning}`)
  if (printedAsJson(call, { ID, Name, Description, Rules, Datacenters, ...row })) return
  const rows: [string, string][] = [['ID', policy.ID], ['Name', policy.Name], ...policyRows(call, policy)]
  call.out([...fields(rows, 14), 'Rules:'])
  call.outRaw(shownData(call, policy.Rules ?? ''))
}

export function printPolicies(call: AclInvocation, policies: readonly AclPolicyShape[]): void {
  if (printedAsJson(call, policies)) return
  const blocks = policies.flatMap((policy) => [
    `${policy.Name}:`,
    ...indented(fields([['ID', policy.ID], ...policyRows(call, policy)], 14)),
  ])
  call.out([...blocks, ''])
}

const policyRows = (call: AclInvocation, policy: AclPolicyShape): [string, string][] => [
  ['Description', policy.Description],
  ['Datacenters', (policy.Datacenters ?? []).join(', ')],
  ...(call.flags.meta ? metaOf(policy) : []),
]

export function printRole(call: AclInvocation, role: AclRoleShape): void {
  if (printedAsJson(call, role)) return
  const rows: [string, string][] = [['ID', role.ID], ['Name', role.Name], ...roleRows(call, role)]
  call.out([...fields(rows, 14), ...grantLines(role), ''])
}

export function printRoles(call: AclInvocation, roles: readonly AclRoleShape[]): void {
  if (printedAsJson(call, roles)) return
  const blocks = roles.flatMap((role) => [
    `${role.Name}:`,
    ...indented([...fields([['ID', role.ID], ...roleRows(call, role)], 14), ...grantLines(role)]),
  ])
  call.out([...blocks, ''])
}

const roleRows = (call: AclInvocation, role: AclRoleShape): [string, string][] => [
  ['Description', role.Description],
  ...(call.flags.meta ? metaOf(role) : []),
]

export const indented = (lines: readonly string[]) => lines.map((line) => `   ${line}`)

export const datacentersText = (names?: readonly string[]): string =>
  `Datacenters: ${names?.length ? names.join(', ') : 'all'}`
export const serviceText = ({ ServiceName, Datacenters }: ServiceIdentityShape): string =>
  `${ServiceName} (${datacentersText(Datacenters)})`
export const nodeText = ({ NodeName, Datacenter }: NodeIdentityShape): string =>
  `${NodeName} (Datacenter: ${Datacenter})`

/** A block for each kind that is not empty. */
function grantLines(
  { Policies, ServiceIdentities, NodeIdentities, TemplatedPolicies }: AclGrantsShape,
  roles?: AclGrantsShape['Policies'],
): string[] {
  const links = (list: AclGrantsShape['Policies']) => (list ?? []).map(({ ID, Name }) => `${ID} - ${Name}`)
  const templates = (TemplatedPolicies ?? []).flatMap(({ TemplateName, TemplateVariables, Datacenters }) => [
    TemplateName,
    ...indented([...(TemplateVariables ? [`Name: ${TemplateVariables.name}`] : []), datacentersText(Datacenters)]),
  ])
  const blocks = {
    Policies: links(Policies),
    Roles: links(roles),
    'Service Identities': (ServiceIdentities ?? []).map(serviceText),
    'Node Identities': (NodeIdentities ?? []).map(nodeText),
    'Templated Policies': templates,
  }
  return Object.entries(blocks).flatMap(([label, lines]) =>
    lines.length === 0 ? [] : [`${label}:`, ...indented(lines)],
  )
}

/** RFC 3339 as Go prints a time: `2026-12-22 05:56:40.12 +0000 UTC`. */
function goTime(text: string): string {
  const [, day, time, zone = 'Z'] = /^(.*)T([\d:.]+)(Z|[+-]\d\d:\d\d)$/.exec(text) ?? []
  if (day === undefined) return text
  const offset = zone.replace(':', '')
  return `${day} ${time} ${zone === 'Z' ? '+0000 UTC' : `${offset} ${offset}`}`
}
