/** The policies that identities and templated policies stand for. Consul calls them synthetic. */
import type { Digest } from './content-hash.ts'
import type { AclPolicyDefinition, Grants, TemplatedPolicy } from './model.ts'
import { nodeTemplate, serviceTemplate, templateRules } from './policy-templates.ts'

export interface ImpliedPolicy extends Pick<AclPolicyDefinition, 'description' | 'rules' | 'datacenters'> {
  /** The origin of the rules, for messages: `service identity web`. */
  source: string
}

export function impliedPolicies(grants: Grants): ImpliedPolicy[] {
  const { serviceIdentities, nodeIdentities, templatedPolicies = [] } = grants
  return [
    ...serviceIdentities.map(({ service, datacenters }) => identityPolicy('service', service, datacenters)),
    ...nodeIdentities.map(({ node, datacenter }) => identityPolicy('node', node, [datacenter])),
    ...templatedPolicies.map(templatePolicy),
  ]
}

/** Consul's command finds the policy of an identity by this description. */
export function identityPolicy(kind: 'service' | 'node', name: string, datacenters: string[]): ImpliedPolicy {
  return {
    source: `${kind} identity ${name}`,
    description: `synthetic policy for ${kind} identity ${JSON.stringify(name)}`,
    rules: templateRules({ template: kind === 'service' ? serviceTemplate : nodeTemplate, name }),
    datacenters,
  }
}

export function templatePolicy(use: TemplatedPolicy): ImpliedPolicy {
  return {
    source: `templated policy ${templateText(use)}`,
    description: `synthetic policy generated from templated policy: ${use.template}`,
    rules: templateRules(use),
    datacenters: use.datacenters,
  }
}

/** A templated policy in words: `builtin/service web`. */
export const templateText = ({ template, name }: TemplatedPolicy): string => `${template} ${name}`.trim()

/** An implied policy as an ordinary one. The same content has the same id everywhere. */
export function policyDefinition(policy: ImpliedPolicy, digest: Digest): AclPolicyDefinition {
  const { description, rules, datacenters } = policy
  const id = uuidOf(digest(JSON.stringify([description, rules, datacenters])))
  return { id, name: `synthetic-policy-${id.replaceAll('-', '')}`, description, rules, datacenters }
}

/** Formats a hex hash as a UUID. */
export const uuidOf = (hash: string): string => hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, '$1-$2-$3-$4-$5')
