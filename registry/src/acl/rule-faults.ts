/** Finds stored rules that the API would reject because they cannot see their input. Snapshots, replication and the log do not check them. */
import { type BindingFault, bindingFault } from './bindings.ts'
import { type DenialFault, ignoredDenial } from './ignored-denials.ts'
import { type JwtConfig, storedJwtConfig } from './jwt-config.ts'
import type { AclView, AuthMethod, BindingRule } from './model.ts'

export type RuleFault = { name: string; reason: string } & (
  | { kind: 'auth-method' }
  /** `name` is the rule's id. */
  | { kind: 'binding-rule'; method: string; field: BindingFault['field'] }
  | { kind: 'policy'; field: DenialFault['field'] }
  /** A token of Consul before 1.4, which contains its rules. `name` is the accessor. */
  | { kind: 'token' }
)

/** Rows never change, so each row is parsed once. */
export class RuleFaults {
  readonly #configs = new WeakMap<AuthMethod, JwtConfig | string>()
  /** The faults of binding rules, by the configuration with which they were checked. */
  readonly #bindings = new WeakMap<JwtConfig, WeakMap<BindingRule, BindingFault | undefined>>()
  readonly #denials = new WeakMap<object, DenialFault | undefined>()

  of(view: AclView): RuleFault[] {
    const faults: RuleFault[] = []
    for (const method of view.authMethods()) {
      const reason = this.#config(method)
      if (typeof reason === 'string') faults.push({ kind: 'auth-method', name: method.name, reason })
    }
    for (const rule of view.bindingRules()) {
      const config = this.#config(view.authMethod(rule.method))
      if (typeof config !== 'object') continue
      const known = cached(this.#bindings, config, () => new WeakMap())
      const fault = cached(known, rule, () => bindingFault(rule, config))
      if (fault) faults.push({ kind: 'binding-rule', name: rule.id, method: rule.method, ...fault })
    }
    for (const policy of view.policies()) {
      const fault = cached(this.#denials, policy, () => ignoredDenial(policy))
      if (fault) faults.push({ kind: 'policy', name: policy.name, ...fault })
    }
    for (const { accessor, legacy } of view.tokens()) {
      const fault = legacy && cached(this.#denials, legacy, () => ignoredDenial(legacy, 'legacy'))
      if (fault) faults.push({ kind: 'token', name: accessor, reason: fault.reason })
    }
    return faults
  }

  /** The configuration, or why it is invalid. Undefined for types other than `jwt`, which reject all logins. */
  #config(method: AuthMethod | undefined): JwtConfig | string | undefined {
    if (method?.type !== 'jwt') return undefined
    return cached(this.#configs, method, () => storedJwtConfig(method.config))
  }
}

function cached<Key extends object, Value>(cache: WeakMap<Key, Value>, key: Key, compute: () => Value): Value {
  if (!cache.has(key)) cache.set(key, compute())
  return cache.get(key) as Value
}
