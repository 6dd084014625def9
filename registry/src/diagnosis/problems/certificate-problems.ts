/** Certificates of this agent that expire soon, have expired, or are not valid yet: connections are then refused. */

import { rfc3339Time } from '../../formats/go-time.ts'
import type { Millis } from '../../model.ts'
import type { OwnFacts, PresentedCertificate } from '../own-facts.ts'
import { code, phrase, time } from '../phrase.ts'
import type { Problem } from './problem.ts'

const warnBefore: Millis = 28 * 86_400_000

export function certificateProblems(
  agent: string,
  { certificates, clock }: Pick<OwnFacts, 'certificates' | 'clock'>,
): Problem[] {
  const now = clock.wall()
  return (certificates?.() ?? []).flatMap((each) => {
    if (now < each.notBefore) return [notValidYet(agent, each)]
    return endsSoon(each, now) ? [problemOf(agent, each, now)] : []
  })
}

/** Whether the certificate expires soon; one that lives only for days does so in the last third of its life. */
function endsSoon({ notBefore, notAfter }: PresentedCertificate, now: Millis): boolean {
  return notAfter - now < Math.min(warnBefore, (notAfter - notBefore) / 3)
}

function problemOf(agent: string, { file, notAfter }: PresentedCertificate, now: Millis): Problem {
  const isOver = notAfter <= now
  const day = rfc3339Time(notAfter).slice(0, 10)
  const remedy =
    file === undefined
      ? 'The cluster should have renewed it: the log of the agent says why it did not.'
      : phrase`Make a new one with ${code('registry tls cert create')} and put it in place of ${code(file)}: the agent reads it by itself.`
  return {
    id: `certificate-${file ?? 'issued'}`,
    topic: 'host',
    host: agent,
    tone: isOver ? 'bad' : 'warn',
    title: isOver ? `The certificate of ${agent} ended on ${day}` : `The certificate of ${agent} ends on ${day}`,
    detail: phrase`${isOver ? 'Others refuse its connections.' : 'From then on, others refuse its connections.'} ${remedy}`,
    next: { address: 'cluster', label: 'See the cluster' },
  }
}

/** A host without a battery for its clock may start in the past. */
function notValidYet(agent: string, { file, notBefore }: PresentedCertificate): Problem {
  return {
    id: `certificate-early-${file ?? 'issued'}`,
    topic: 'host',
    host: agent,
    tone: 'bad',
    title: `The certificate of ${agent} is not valid yet`,
    detail: phrase`It begins at ${time(notBefore)}. Either the clock of this host is behind, or that of the host that made the certificate was ahead.`,
    next: { address: 'cluster', label: 'See the cluster', command: 'date -u', on: agent },
  }
}
