/**
 * Sends the recorded DNS queries to an agent with the same catalog, over UDP and TCP, and compares each reply with that of Consul
 * 1.8.7. Where ours differs on purpose, `dns-differences.json` has the reason and our reply.
 */
import { readFileSync } from 'node:fs'
import type { Transport } from '../../src/formats/dns/message.ts'
import type { Address } from '../../src/model.ts'
import { digQuery } from '../api/dig.ts'
import { type DnsAnswer, queryDns } from './dns-client.ts'
import { dnsDifference, isRandomSubset } from './dns-comparison.ts'
import { type DnsProfile, type DnsRecording, dnsQueries, dnsRecorded } from './dns-recordings.ts'
import { sendRecorded } from './http-client.ts'
import type { Difference, Result } from './replay.ts'

export const dnsDifferencesFile = new URL('dns-differences.json', import.meta.url)
/** `answer`: status, flags and first records of our reply; `bug`: Consul's reply is wrong by the RFCs. */
export const dnsDifferences: (Difference & { bug?: true })[] = JSON.parse(readFileSync(dnsDifferencesFile, 'utf8'))

/**
 * @param agent its addresses for HTTP and DNS
 * @param known the accepted differences; none for a real Consul
 * @param onResult called for each reply
 */
export async function replayDns(
  agent: { url: string; dns: Address },
  profile: DnsProfile,
  known: readonly Difference[],
  onResult: (result: Result) => void,
): Promise<void> {
  await fill(agent.url, profile)
  const { questions } = dnsRecorded(profile)
  const asked = questions.flatMap((recording) => {
    const difference = known.find(({ id }) => id === `${profile}/${recording.id}`)
    const other = otherTransport(recording)
    const over: (Transport | undefined)[] = other === undefined ? [undefined] : [undefined, other]
    return over.map(async (transport) => {
      const dig = recording.dig.replace('-x 127.0.0.1', `-x ${agent.dns.host}`)
      const found = await compare(recording, difference, () => queryDns(agent.dns, dig, transport))
      const id = `${profile}/${recording.id}${transport === undefined ? '' : ` over ${transport}`}`
      return { id, priority: 'P0', asked: { method: 'dig', path: recording.dig }, ...found } as const
    })
  })
  for (const result of asked) onResult(await result)
}

/** The other transport, if the reply is the same over it; undefined when it was truncated, or the transport is part of the test. */
function otherTransport(recording: DnsRecording): Transport | undefined {
  const { dig, answer, size = 0, tcpRetry = false } = recording
  const cut = tcpRetry || isRandomSubset(recording) || /\+tcp|\+ignore/.test(dig)
  if (cut) return undefined
  if (digQuery(dig).transport === 'udp') return 'tcp'
  return answer.length <= 3 && size <= 512 ? 'udp' : undefined
}

/** Writes the catalog and the prepared queries of the recorded agent. */
async function fill(url: string, profile: DnsProfile): Promise<void> {
  const send = async (method: string, path: string, content: object) => {
    const { status, text } = await sendRecorded(url, { method, path, body: JSON.stringify(content) })
    if (status !== 200) throw new Error(`${method} ${path} ${JSON.stringify(content)}: ${status} ${text}`)
  }
  const { registrations, elsewhere = [] } = dnsRecorded(profile)
  for (const registration of [...registrations, ...elsewhere]) {
    // The agents register themselves.
    if (!/^golden2?$/.test(registration.Node)) await send('PUT', '/v1/catalog/register', registration)
  }
  for (const query of dnsQueries[profile]) await send('POST', '/v1/query', query)
}

async function compare(
  recording: DnsRecording,
  known: Difference | undefined,
  asking: () => Promise<DnsAnswer>,
): Promise<Pick<Result, 'difference' | 'reason' | 'mended'>> {
  let answer: DnsAnswer
  try {
    answer = await asking()
  } catch (error) {
    return { difference: `expected an answer, received ${(error as Error).message}` }
  }
  const difference = dnsDifference(recording, answer)
  if (known === undefined) return { difference }
  if (difference === undefined) {
    return {
      difference: 'is the same now; npm run conformance -- dns --write takes it out of the differences',
      mended: true,
    }
  }
  const records = [...answer.answer, ...answer.authority].sort().join(', ')
  const said = `${answer.status} ${answer.flags.join(' ')}; ${records}`
  if (!said.startsWith(known.answer)) return { difference: `expected "${known.answer}", received "${said}"` }
  return { difference, reason: known.reason }
}
