/** Auth methods for which the leader has no keys (`agent/acl/logins.ts`). */
import { missingKeysKind } from '../../api/notices.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState } from '../cluster-state.ts'
import { hostAddress } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import type { Problem } from './problem.ts'

/** A reader without `acl:read` gets notices without the method and the reason, which become one problem. */
export function loginProblems({ hosts }: ClusterState): Problem[] {
  const leader = hosts.find(({ role }) => role === 'leader')
  if (leader === undefined) return []
  const host = leader.node.name
  const notices = leader.notices.filter(({ kind }) => kind === missingKeysKind)
  return [...new Map(notices.map((notice) => [notice.subject, notice])).values()].map(
    ({ subject: method, reason, since }) => ({
      id: `login-keys/${method}`,
      topic: 'access',
      tone: 'bad',
      host,
      since,
      title: `All logins with ${method === '' ? 'an auth method' : `auth method ${method}`} fail, because the leader has no keys to verify them`,
      detail:
        method === ''
          ? phrase`To see the auth method and the reason, use a token with ${code('acl = "read"')}.`
          : `${host} reports: ${reason}. Check that every server can reach the issuer. The leader retries automatically.`,
      next: {
        address: hostAddress(host),
        label: 'View host',
        command: `registry acl auth-method ${method === '' ? 'list' : `read -name=${shellWord(method)}`}`,
      },
    }),
  )
}
