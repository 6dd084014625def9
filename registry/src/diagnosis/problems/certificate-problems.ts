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
      ? 'The certificate should have been renewed automatically. Check the agent log for the reason.'
      : phrase`Create a new certificate with ${code('registry tls cert create')} on the host that has the authority's key, and save it as ${code(file)}. The agent reloads the file automatically.`
  return {
    id: `certificate-${file ?? 'issued'}`,
    topic: 'host',
    host: agent,
    tone: isOver ? 'bad' : 'warn',
    title: isOver
      ? `The TLS certificate of ${agent} expired on ${day}`
      : `The TLS certificate of ${agent} expires on ${day}`,
    detail: phrase`${isOver ? 'Other agents reject connections from this host.' : 'After that date, other agents will reject connections from this host.'} ${remedy}`,
    next: { address: 'cluster', label: 'View cluster' },
  }
}

/** A host without a battery for its clock may start in the past. */
function notValidYet(agent: string, { file, notBefore }: PresentedCertificate): Problem {
  return {
    id: `certificate-early-${file ?? 'issued'}`,
    topic: 'host',
    host: agent,
    tone: 'bad',
    title: `The TLS certificate of ${agent} is not valid yet`,
    detail: phrase`The certificate is valid from ${time(notBefore)}. Either the clock of this host is behind, or the clock of the host that issued the certificate was ahead.`,
    next: { address: 'cluster', label: 'View cluster', command: 'date -u', on: agent },
  }
}
