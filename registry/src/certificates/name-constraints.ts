/** Name constraints of an authority (RFC 5280, section 4.2.1.10): the domains for which it may sign. DNS names only. */
import { BadRequest } from '../errors.ts'
import type { Extension, X509Certificate } from './x509-library.ts'

type X509Library = typeof import('./x509-library.ts')

/** The extension for an authority that signs for these domains and the names below them. */
export function nameConstraints(x509: X509Library, domains: readonly string[]): Extension {
  const subtrees = domains.map((dNSName) => new x509.GeneralSubtree({ base: new x509.GeneralName({ dNSName }) }))
  const constraints = new x509.NameConstraints({ permittedSubtrees: new x509.GeneralSubtrees(subtrees) })
  return new x509.Extension(x509.id_ce_nameConstraints, true, x509.AsnConvert.serialize(constraints))
}

/** @throws BadRequest for a name that every client would refuse in a certificate of this authority */
export function assertPermitted(x509: X509Library, authority: X509Certificate, names: readonly string[]): void {
  const extension = authority.getExtension(x509.id_ce_nameConstraints)
  if (extension === null) return
  const { permittedSubtrees, excludedSubtrees } = x509.AsnConvert.parse(extension.value, x509.NameConstraints)
  const domains = (subtrees: typeof permittedSubtrees) =>
    (subtrees ?? []).map(({ base }) => base.dNSName).filter((domain) => domain !== undefined)
  const permitted = domains(permittedSubtrees)
  const excluded = domains(excludedSubtrees)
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
