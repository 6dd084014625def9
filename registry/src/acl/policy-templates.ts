/**
 * Templates that a token, a role or a binding rule may name in place of rules (Consul 1.17). Identities of services and nodes stand
 * for the first two. Rows store the name of a template, never its rules: a change here changes what stored tokens may do.
 */
import type { TemplatedPolicy } from './model.ts'

export interface PolicyTemplate {
  name: string
  description: string
  /** Whether the template takes its only possible variable, `name`. */
  hasVariable: boolean
  /** The rules in HCL, with `{{.Name}}` for the variable. */
  rules: string
}

export const serviceTemplate = 'builtin/service'
export const nodeTemplate = 'builtin/node'

const variable = '{{.Name}}'
const rule = (kind: string, name: string, level: string) => `\n${kind} "${name}" {\n\tpolicy = "${level}"\n}`
const all = (kind: string, level = 'read') => rule(`${kind}_prefix`, '', level)
const ofNomad = [all('agent'), all('node'), all('service', 'write')]

function template(name: string, purpose: string, ...parts: string[]): PolicyTemplate {
  const rules = parts.join('')
  return { name, description: `Permissions for ${purpose}.`, hasVariable: rules.includes(variable), rules }
}

/** The built-in templates, sorted by name. */
export const policyTemplates: readonly PolicyTemplate[] = [
  template(
    'builtin/api-gateway',
    'an API gateway',
    '\nmesh = "read"',
    all('node'),
    all('service'),
    rule('service', variable, 'write'),
  ),
  template('builtin/dns', 'answering DNS queries', all('node'), all('service'), all('query')),
  template(nodeTemplate, "a node's agent", rule('node', variable, 'write'), all('service')),
  template('builtin/nomad-client', 'a Nomad client', ...ofNomad, all('key')),
  template('builtin/nomad-server', 'a Nomad server', '\nacl = "write"', ...ofNomad),
  template(
    serviceTemplate,
    'a service instance',
    rule('service', variable, 'write'),
    rule('service', `${variable}-sidecar-proxy`, 'write'),
    all('service'),
    all('node'),
  ),
]

export function policyTemplate(name: string): PolicyTemplate | undefined {
  return policyTemplates.find((each) => each.name === name)
}

type TemplateUse = Pick<TemplatedPolicy, 'template' | 'name'>

/** Consul's rule for the names of services and nodes in identities and templates: no capitals. */
export function isIdentityName(name: string): boolean {
  return name.length <= 256 && /^[a-z0-9]([a-z0-9\-_]*[a-z0-9])?$/.test(name)
}

/** Why the template cannot be used with this variable ('' for none); undefined if it can. */
export function templateError({ template, name }: TemplateUse): string | undefined {
  const found = policyTemplate(template)
  if (found === undefined) {
    const names = policyTemplates.map((each) => each.name).join(', ')
    return `no such ACL templated policy with Name ${JSON.stringify(template)}; expected one of ${names}`
  }
  if (!found.hasVariable) return name === '' ? undefined : `templated policy "${template}" has no variables`
  if (name === '') return `templated policy "${template}" needs the variable "name"`
  if (isIdentityName(name)) return undefined
  const expected = "up to 256 lowercase letters, digits, '-' and '_', starting and ending with a letter or digit"
  return `templated policy "${template}" has the invalid name ${JSON.stringify(name)}: expected ${expected}`
}

/**
 * The rules in HCL. The variable stays inside its quotes whatever it holds: rows of archives were not checked by `templateError`.
 * A template that this build does not know allows nothing, and templates never deny.
 */
export function templateRules({ template, name }: TemplateUse): string {
  return policyTemplate(template)?.rules.replaceAll(variable, () => JSON.stringify(name).slice(1, -1)) ?? ''
}
