/**
 * Access control for DNS questions on this page. The DNS port answers everybody who reaches it, with what the agent's
 * token for DNS may read; others may reach the page. So it tells each reader only what their own token may read, too.
 */
import type { Resource } from '../../../acl/access.ts'
import { PermissionDenied } from '../../../errors.ts'
import type { PageContext } from '../../page.ts'
import type { DnsSubject } from '../../web-dns.ts'

/** @throws PermissionDenied */
export function expectReader(about: DnsSubject, { access: { token }, view }: PageContext): void {
  if (token === undefined) return
  const { authorizer } = token
  const expect = (resource: Resource, name: string) => {
    const isAllowed =
      name === '' ? authorizer.allowsAllBelow(resource, 'read', '') : authorizer.allows(resource, 'read', name)
    if (!isAllowed) throw new PermissionDenied(undefined, { resource, access: 'read', name })
  }
  if (about.kind === 'node' && about.datacenter === undefined) {
    expect('node', about.node)
  } else if (about.kind === 'service' && about.datacenter === undefined) {
    expect('service', about.service)
    // The service has instances on hosts that the reader may not see.
    if (view.instances(about.service).leftOut === true) expect('node', '')
  } else {
    // The answer may be about anything.
    expect('service', '')
    expect('node', '')
  }
}
