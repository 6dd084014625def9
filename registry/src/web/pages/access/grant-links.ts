/** The parts of a token or a role, each with a link. */
import { templateText } from '../../../acl/implied-policies.ts'
import type { AclToken, AclView, Grants } from '../../../acl/model.ts'
import { hostLink, policyLink, roleLink, serviceLink } from '../../../diagnosis/links.ts'
import { type Content, type Html, html } from '../../html.ts'

export function grantLinks(grants: Grants & Partial<Pick<AclToken, 'roles'>>, acl: AclView): Html {
  const { policies, roles = [], serviceIdentities, nodeIdentities, templatedPolicies = [] } = grants
  const parts: Content[] = [
    ...policies.map((id) => policyLink(acl.policy(id)?.name ?? id)),
    ...roles.map((id) => html`role ${roleLink(acl.role(id)?.name ?? id)}`),
    ...serviceIdentities.map(({ service }) => html`service identity ${serviceLink(service)}`),
    ...nodeIdentities.map(({ node }) => html`node identity ${hostLink(node)}`),
    ...templatedPolicies.map((use) => html`template <code>${templateText(use)}</code>`),
  ]
  return html`${parts.length === 0 ? 'none' : parts.map((part, at) => [at > 0 && ', ', part])}`
}

/** A link to the source of a rule: `policy ops`, `service identity web`. */
export function sourceLink(source: string): Html | string {
  const name = /^policy (.*)$/s.exec(source)?.[1]
  return name === undefined ? source : html`policy ${policyLink(name)}`
}
