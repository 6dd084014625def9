/**
 * Gaps that remain although there is access control. A protection that was begun and not finished is a problem of the
 * cluster. The others are shown on the page Access alone: some are open on purpose, and nothing fails because of them.
 */
import { anonymousAccessor } from '../../acl/model.ts'
import { tokenRules } from '../../acl/token-authorizer.ts'
import type { AgentApi } from '../../agent/agent-api.ts'
import { listed } from '../../lib/counts.ts'
import { securityStages } from '../../store/cluster-security.ts'
import type { ClusterApi, ClusterState } from '../cluster-state.ts'
import { policyAddress, tokenAddress } from '../links.ts'
import { subjectText } from '../permission-text.ts'
import { code, phrase } from '../phrase.ts'
import type { Problem } from './problem.ts'

/** Agents whose own configuration denies stay as strict as they are. */
export const isStillOpen = ({ view, acl }: Pick<ClusterApi, 'view' | 'acl'>): boolean =>
  view.security.security?.stage === securityStages.tokens && acl.defaultPolicy === 'allow'

export const openCluster = (state: ClusterState): Problem[] => (state.isStillOpen ? [stillOpen] : [])

const stillOpen: Problem = {
  id: 'still-open',
  topic: 'access',
  tone: 'warn',
  title: 'The cluster is not fully secured: requests without a token are still allowed',
  detail: phrase`Run ${code('registry secure')} on any host to list the clients that still send no token, and give each of them a token. Then require tokens, with the management token in ${code('CONSUL_HTTP_TOKEN')}.`,
  next: { address: 'access', label: 'View permissions', command: 'registry secure -require-tokens' },
}

export function accessProblems({ acl, view, identity }: Pick<AgentApi, 'acl' | 'view' | 'identity'>): Problem[] {
  if (acl.defaultPolicy === 'allow') return [isStillOpen({ view, acl }) ? stillOpen : allowedByDefault]
  const anonymous = view.acl.token(anonymousAccessor)
  const rules = anonymous === undefined ? [] : tokenRules(anonymous, view.acl, identity.datacenter)
  const open = rules.filter(({ level }) => level === 'write')
  const [first] = open
  if (first === undefined) return []
  const policy = /^policy (.*)$/s.exec(first.source)?.[1]
  return [
    {
      id: 'anonymous-writes',
      topic: 'access',
      tone: 'warn',
      title: 'Requests without a token have write access',
      detail: `The anonymous token can write ${listed([...new Set(open.map(subjectText))])}, because of ${first.source}.`,
      next: policy
        ? { address: policyAddress(policy), label: 'View policy' }
        : { address: tokenAddress(anonymousAccessor), label: 'View anonymous token' },
    },
  ]
}

const allowedByDefault: Problem = {
  id: 'default-allow',
  topic: 'access',
  tone: 'warn',
  title: 'Requests without a token still have full write access',
  detail: phrase`When every client has a token, set ${code('acl.default_policy = "deny"')} on every agent and restart the agents, servers first.`,
  next: { address: tokenAddress(anonymousAccessor), label: 'View anonymous token' },
}
