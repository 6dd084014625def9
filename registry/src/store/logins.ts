/** Auth methods and their binding rules: a part of `Acls`, which has the tokens that they make. From `newerApiLevel` on. */
import type { AuthMethod, AuthMethodDefinition, BindingRule, BindingRuleDefinition } from '../acl/model.ts'
import type { Index } from '../model.ts'
import type { Result } from './command.ts'
import { expectBoolean, expectIndex, expectRecord, expectText, expectUuid, type Fields } from './command-validation.ts'
import { folded, sortKey, type Table } from './table.ts'

export type LoginCommand =
  | { type: 'acl.method.set'; method: AuthMethodDefinition }
  /** Its rules and its tokens are deleted, too. */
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
  /** By `methodKey`. */
  methods: Table<AuthMethod>
  /** By id. */
  rules: Table<BindingRule>
}

export function methodKey(name: string): string {
  return sortKey(folded(name))
}

/**
 * The value is false when there was nothing to change.
 * @param restored the command is a row of an archive, in which a rule may come before its method
 */
export function applyLogin(
  { methods, rules }: LoginState,
  index: Index,
  command: LoginCommand,
  restored: boolean,
): Result {
  switch (command.type) {
    case 'acl.method.set': {
      const { name, type, displayName, description, tokenLifetime, locality, config } = command.method
      const known = methods.get(methodKey(name))
      if (known !== undefined && known.type !== type) return { error: 'the Type field of an Auth Method is immutable' }
      const stamps = { createIndex: known?.createIndex ?? index, modifyIndex: index }
      methods.set(methodKey(name), { name, type, displayName, description, tokenLifetime, locality, config, ...stamps })
      return { value: true }
    }
    case 'acl.method.delete': {
      const key = methodKey(command.name)
      if (methods.get(key) === undefined) return { value: false }
      methods.delete(key)
      for (const { id, method } of [...rules.rows()]) if (methodKey(method) === key) rules.delete(id)
      return { value: true }
    }
    case 'acl.rule.set': {
      const { id, method, description, selector, bindType, bindName, bindVariable } = command.rule
      const known = rules.get(id)
      if (!restored) {
        if (command.create !== (known === undefined)) return { error: `cannot find binding rule ${id}` }
        if (known !== undefined && methodKey(known.method) !== methodKey(method)) {
          return { error: 'the AuthMethod field of an Binding Rule is immutable' }
        }
        if (methods.get(methodKey(method)) === undefined) return { error: missingMethod(method) }
      }
      const stamps = { createIndex: known?.createIndex ?? index, modifyIndex: index }
      rules.set(id, { id, method, description, selector, bindType, bindName, bindVariable, ...stamps })
      return { value: true }
    }
    case 'acl.rule.delete': {
      const isKnown = rules.get(command.id) !== undefined
      if (isKnown) rules.delete(command.id)
      return { value: isKnown }
    }
  }
}

export function missingMethod(name: string): string {
  return `cannot find auth method with name "${name}"`
}
