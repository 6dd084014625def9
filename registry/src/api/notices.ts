/**
 * A notice is a fact that one part of a host knows, and that every agent should show: a container crashed, a registration
 * is refused, a disk is slow. The part reports its whole list each time, so a notice lasts for as long as its cause.
 * Notices are data; their words are in `diagnosis/problems/`, and a build shows nothing of a kind that it does not know.
 */

import type { Millis, ServiceName } from '../model.ts'
import { withoutUrlSecrets } from './secrets.ts'

/** Field names are in the log and in snapshots. Texts are '' where there is none. */
export interface Notice {
  kind: string
  /** Tells notices of one kind and source apart: a container, a name. */
  subject: string
  /** Only readers who may read this service see the notice. */
  service: ServiceName
  /** The reason, verbatim from Docker, the leader or the kernel. */
  reason: string
  /** When the cause began, by the wall clock. */
  since: Millis
  facts: Readonly<Record<string, string>>
}

/** The kind of notice with which the leader reports an auth method without keys. Only `acl:read` reveals its subject and reason. */
export const missingKeysKind = 'missing-login-keys'

/** A starter of the previous release reports that the HTTP API listens on a public address, the subject. The fact `network` is `host` or `bridge`. */
export const publicApiKind = 'public-api'
/** The starter reports a guarded port without consent, with `container`, `project`, `hostPort`, `containerPort`, `protocol`, `network` and `reach`. */
export const publicPortKinds = { database: 'public-database', site: 'public-site', relay: 'public-relay' } as const
/** The starter reports an image without security updates for more than `imageAgeDaysMax`. The fact `date` is the day of the last update. */
export const oldImageKind = 'old-image'
export const oldImageSubjects = { rollcall: 'rollcall', traefik: 'traefik' } as const
export const imageAgeDaysMax = 90

export const noticesMax = 50
export const noticeFactsMax = 10
export const noticeTextMax = 400
/** The notices of another program expire after this time, unless it reports them again. */
export const noticeLease: Millis = 300_000

const cut = (text: string) => text.slice(0, noticeTextMax).toWellFormed()

/** The notices, cut to the limits of the replicated state. */
export function boundedNotices(notices: readonly Notice[]): Notice[] {
  return notices.slice(0, noticesMax).map(({ kind, subject, service, reason, since, facts }) => ({
    kind: cut(kind),
    subject: cut(subject),
    service: cut(service),
    reason: cut(withoutUrlSecrets(reason)),
    since: Math.max(0, Math.round(since)),
    facts: Object.fromEntries(
      Object.entries(facts)
        .filter(([key]) => /^[a-z]\w{0,39}$/i.test(key))
        .slice(0, noticeFactsMax)
        .map(([key, value]) => [key, cut(value)]),
    ),
  }))
}
