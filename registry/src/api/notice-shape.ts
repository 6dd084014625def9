/** A notice as agents and clients send it. */
import { rfc3339Time } from '../formats/go-time.ts'
import type { Notice } from './notices.ts'
import type { NoticeShape } from './shapes.ts'

export function noticeShape({ kind, subject, service, reason, since, facts }: Notice): NoticeShape {
  return { Kind: kind, Subject: subject, Service: service, Reason: reason, Since: rfc3339Time(since), Facts: facts }
}
