/** Auth methods and binding rules in Consul's spelling: in requests and answers, and as records of its archives. */
import type { AuthMethodDefinition, BindingRuleDefinition } from '../../../acl/model.ts'
import type { AuthMethodRequest, BindingRuleRequest } from '../../../api/login-shapes.ts'
import { formatDuration } from '../../../formats/duration.ts'
import type { Millis, RaftIndexes } from '../../../model.ts'
import type { ReplacementRow } from '../../../store/replacement.ts'
import type { AclExport } from '../../../store/view.ts'
import type { JsonFields } from '../../json/decode-json.ts'

export const loginKinds = { rule: 25, method: 27 } as const

export function* loginRecords(
  acl: AclExport,
  stamps: (row: RaftIndexes) => object,
  nanoseconds: (duration: Millis) => unknown,
): Generator<[kind: number, record: unknown]> {
  for (const method of acl.authMethods()) {
    const record = { ...consulMethod(method), MaxTokenTTL: nanoseconds(method.tokenLifetime), ...stamps(method) }
    yield [loginKinds.method, record]
  }
  for (const rule of acl.bindingRules()) {
    yield [
      loginKinds.rule,
      { ...consulRule(rule), BindVars: rule.bindVariable ? { Name: rule.bindVariable } : null, ...stamps(rule) },
    ]
  }
}

/** @param kind one of `loginKinds` */
export function loginRow(kind: number, fields: JsonFields): ReplacementRow {
  if (kind === loginKinds.method) return { type: 'acl.method.set', method: methodOf(fields) }
  return { type: 'acl.rule.set', rule: ruleOf(fields), create: true }
}

export function consulMethod(method: AuthMethodDefinition): AuthMethodRequest {
  const { name, type, displayName, description, tokenLifetime, locality, config } = method
  return {
    ...(tokenLifetime !== 0 && { MaxTokenTTL: formatDuration(tokenLifetime) }),
    Name: name,
    Type: type,
    ...(displayName !== '' && { DisplayName: displayName }),
    ...(description !== '' && { Description: description }),
    ...(locality !== '' && { TokenLocality: locality }),
    Config: JSON.parse(config),
  }
}

export function consulRule(rule: BindingRuleDefinition): BindingRuleRequest & { ID: string } {
  return {
    ID: rule.id,
    Description: rule.description,
    AuthMethod: rule.method,
    Selector: rule.selector,
    BindType: rule.bindType,
    BindName: rule.bindName,
    ...(rule.bindVariable !== '' && { BindVars: { name: rule.bindVariable } }),
  }
}

/** Drops the secret of a `kubernetes` method: it has no use here, and every agent would have it. @throws BadRequest */
export function methodOf(fields: JsonFields): AuthMethodDefinition {
  const config = Object.entries(fields.map('Config', (value) => value) ?? {})
  return {
    name: fields.text('Name'),
    type: fields.text('Type'),
    displayName: fields.text('DisplayName'),
    description: fields.text('Description'),
    tokenLifetime: Math.ceil(fields.duration('MaxTokenTTL')),
    locality: fields.text('TokenLocality'),
    config: sortedJson(Object.fromEntries(config.filter(([name]) => !/^ServiceAccountJWT$/i.test(name)))),
  }
}

/** @throws BadRequest */
export function ruleOf(fields: JsonFields): BindingRuleDefinition {
  return {
    id: fields.text('ID'),
    method: fields.text('AuthMethod'),
    description: fields.text('Description'),
    selector: fields.text('Selector'),
    bindType: fields.text('BindType'),
    bindName: fields.text('BindName'),
    bindVariable: fields.object('BindVars').text('Name'),
  }
}

/** JSON with sorted keys, as Go writes a map. */
export function sortedJson(map: object): string {
  return JSON.stringify(map, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  )
}
