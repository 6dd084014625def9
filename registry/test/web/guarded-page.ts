/** The web page of a node with access control, and tokens by their rules. */
import { anonymousAccessor } from '../../src/acl/model.ts'
import type { WebOptions } from '../../src/web/web-options.ts'
import { SingleNode } from '../api/single-node.ts'
import { PageClient } from './page-client.ts'

const noGrants = { policies: [] as string[], serviceIdentities: [], nodeIdentities: [], roles: [] as string[] }
const idOf = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`

export interface GuardedPage {
  client: PageClient
  node: SingleNode
  /** Makes a token whose description and policy are called like this. @returns its secret */
  token(name: string, rules: string, changes?: { expires?: number }): string
  /** Sets the rules for requests without a token. */
  allowEverybody(rules: string): void
  accessorOf(name: string): string
  /** @returns the page to which it leads */
  signIn(secret: string, client?: PageClient): Promise<Awaited<ReturnType<PageClient['open']>>>
}

export function guardedPage(
  options: Partial<WebOptions> = {},
  acl: { enabled: boolean; defaultPolicy: 'allow' | 'deny' } = { enabled: true, defaultPolicy: 'deny' },
): GuardedPage {
  const node = new SingleNode({ acl })
  const client = new PageClient(options, node)
  const accessors = new Map<string, string>()
  let count = 0
  const policy = (name: string, rules: string): string => {
    const id = idOf(++count)
    node.apply({ type: 'acl.policy.set', policy: { id, name, description: '', rules, datacenters: [] }, create: true })
    return id
  }
  return {
    client,
    node,
    token(name, rules, { expires = 0 } = {}) {
      const accessor = idOf(1000 + ++count)
      const secret = `secret of ${name}`
      const known = {
        accessor,
        secret,
        hash: node.acl.digest(secret),
        description: name,
        local: false,
        created: 1_700_000_000_000,
      }
      const token = { ...noGrants, ...known, policies: [policy(name, rules)], expires }
      node.apply({ type: 'acl.token.set', create: true, token })
      accessors.set(name, accessor)
      return secret
    },
    allowEverybody(rules) {
      const token = node.store.acl.token(anonymousAccessor)!
      node.apply({
        type: 'acl.token.set',
        create: false,
        token: { ...token, hash: node.acl.digest('anonymous'), policies: [policy('everybody', rules)] },
      })
    },
    accessorOf: (name) => accessors.get(name) as string,
    signIn: async (secret, visitor = client) => visitor.submit(await visitor.open('sign-in'), { secret }),
  }
}
