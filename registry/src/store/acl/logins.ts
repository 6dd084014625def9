/** Auth methods and their binding rules: a part of `Acls`, which has the tokens that they make. */
import type { AclView, AuthMethod, AuthMethodDefinition, BindingRule, BindingRuleDefinition } from '../../acl/model.ts'
import type { ClusterEvent, Index } from '../../model.ts'
import { expectBoolean, expectIndex, expectRecord, expectText, expectUuid, type Fields } from '../command-validation.ts'
import { caseFolded, sortKey, type Table } from '../table.ts'

export type LoginCommand =
  | { type: 'acl.method.set'; method: AuthMethodDefinition }
  /** Also deletes the method's rules and tokens. */
  | { type: 'acl.method.delete'; name: string }
  | { type: 'acl.rule.set'; rule: BindingRuleDefinition; create: boolean }
  | { type: 'acl.rule.delete'; id: string }

export const loginShapes: Readonly<Record<LoginCommand['type'], (command: Fields) => void>> = {
  'acl.method.set': (command) => {
    const method = expectRecord(command.method, 'method')
    for (const field of ['name', 'type', 'displayName', 'description', 'locality', 'config']) {
      expectText(method[field], `method.${field}`)
    }
    expectIndex(method.tokenLifetime, 'method.tokenLifetime')
  },
  'acl.method.delete': (command) => void expectText(command.name, 'name'),
  'acl.rule.set': (command) => {
    const rule = expectRecord(command.rule, 'rule')
    expectUuid(rule.id)
    for (const field of ['method', 'description', 'selector', 'bindType', 'bindName', 'bindVariable']) {
      expectText(rule[field], `rule.${field}`)
    }
    expectBoolean(command.create, 'create')
  },
  'acl.rule.delete': (command) => expectUuid(command.id),
}

export interface LoginState {
  /** The auth methods by `methodKey`. */
  methods: Table<AuthMethod>
  /** The binding rules by id. */
  rules: Table<BindingRule>
}

export function methodKey(name: string): string {
  return sortKey(caseFolded(name))
}

/** The binding rules of one auth method. */
export function rulesOfMethod(view: Pick<AclView, 'bindingRules'>, name: string): BindingRule[] {
  const key = methodKey(name)
  return view.bindingRules().filter(({ method }) => methodKey(method) === key)
}

/**
 * @param restored the command is a row of an archive, in which a rule may come before its method
 * @returns the change, why it was refused, or undefined if there is nothing to change
 */
export function applyLogin(
  { methods, rules }: LoginState,
  index: Index,
  command: LoginCommand,
  restored: boolean,
): LoginChange | string | undefined {
  switch (command.type) {
    case 'acl.method.set': {
      const { name, type, displayName, description, tokenLifetime, locality, config } = command.method
      const known = methods.get(methodKey(name))
      if (known !== undefined && known.type !== type) return 'the Type field of an Auth Method is immutable'
      const stamps = { createIndex: known?.createIndex ?? index, modifyIndex: index }
      methods.set(methodKey(name), { name, type, displayName, description, tokenLifetime, locality, config, ...stamps })
      return aboutMethod(known === undefined ? 'method-created' : 'method-changed', name)
    }
    case 'acl.method.delete': {
      const key = methodKey(command.name)
      if (methods.get(key) === undefined) return undefined
      methods.delete(key)
      for (const { id, method } of [...rules.rows()]) if (methodKey(method) === key) rules.delete(id)
      return aboutMethod('method-deleted', command.name)
    }
    case 'acl.rule.set': {
      const { id, method, description, selector, bindType, bindName, bindVariable } = command.rule
      const known = rules.get(id)
      if (!restored) {
        if (command.create !== (known === undefined)) return `cannot find binding rule ${id}`
        if (known !== undefined && methodKey(known.method) !== methodKey(method)) {
          return 'the AuthMethod field of an Binding Rule is immutable'
        }
        if (methods.get(methodKey(method)) === undefined) return missingMethod(method)
      }
      const stamps = { createIndex: known?.createIndex ?? index, modifyIndex: index }
      rules.set(id, { id, method, description, selector, bindType, bindName, bindVariable, ...stamps })
      return ruleChange(known === undefined ? 'new' : 'changed', command.rule)
    }
    case 'acl.rule.delete': {
      const known = rules.get(command.id)
      if (known !== undefined) rules.delete(command.id)
      return known && ruleChange('deleted', known)
    }
  }
}

type LoginChange = Pick<ClusterEvent, 'kind' | 'acl' | 'aclName'> & { news?: string }

/** The subject of a login is its method, not its token: the log of events folds many logins into one row. */
export function aboutMethod(kind: ClusterEvent['kind'], name: string): LoginChange {
  return { kind, acl: name, aclName: name }
}

function ruleChange(what: string, { method, bindType, bindName, selector }: BindingRuleDefinition): LoginChange {
  const news = `${what} binding rule: ${bindType} ${bindName}${selector && ` if ${selector}`}`
  return { ...aboutMethod('method-changed', method), news }
}

export function missingMethod(name: string): string {
  return `cannot find auth method with name "${name}"`
}
