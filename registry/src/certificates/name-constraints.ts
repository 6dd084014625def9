/** Name constraints of an authority (RFC 5280, section 4.2.1.10): the domains for which it may sign. DNS names only. */

import type { X509Certificate } from 'node:crypto'
import { BadRequest } from '../errors.ts'
import { childrenOf, encode, sequence } from './der.ts'
import { extension, extensionOf, nameTags } from './x509.ts'

const permittedTag = 0xa0
const excludedTag = 0xa1

/** The extension for an authority that signs for these domains and the names below them. */
export function nameConstraints(domains: readonly string[]): Buffer {
  const subtrees = domains.map((domain) => sequence(encode(nameTags.dns, domain)))
  return extension('nameConstraints', sequence(encode(permittedTag, ...subtrees)))
}

/** @throws BadRequest for a name that every client would refuse in a certificate of this authority */
export function assertPermitted(authority: X509Certificate, names: readonly string[]): void {
  const lists = childrenOf(extensionOf(authority, 'nameConstraints'))
  const domains = (listTag: number): string[] =>
    childrenOf(lists.find(({ tag }) => tag === listTag))
      .map(childrenOf)
      .flatMap(([base]) => (base?.tag === nameTags.dns ? base.content.toString() : []))
  const permitted = domains(permittedTag)
  const excluded = domains(excludedTag)
  for (const name of names) {
    const isPermitted = permitted.length === 0 || permitted.some((domain) => isWithin(name, domain))
    if (isPermitted && !excluded.some((domain) => isWithin(name, domain))) continue
    const expected = permitted.length === 0 ? `exclude ${excluded.join(', ')}` : `permit only ${permitted.join(', ')}`
    throw new BadRequest(`the CA cannot sign a certificate for "${name}": its name constraints ${expected}`)
  }
}

/** A domain with a dot in front stands for the names below it alone. */
function isWithin(name: string, domain: string): boolean {
  const [below, above] = [name.toLowerCase(), domain.toLowerCase()]
  return above === '' || below === above || below.endsWith(above.startsWith('.') ? above : `.${above}`)
}
