/**
 * Sends the recorded requests to an agent, in their order, and compares each response with that of Consul 1.8.7. Where ours differs
 * on purpose, `differences.json` has the reason and our response.
 */
import { readFileSync } from 'node:fs'
import { until } from '../../../test/until.ts'
import { contractDifference, contractSetup } from './contracts.ts'
import { type ReceivedResponse, sendRecorded } from './http-client.ts'
import { nodesNearAgent, nodesNearAgentPath } from './nodes-near-agent.ts'
import { contracts, type Profile, type RecordedRequest, type Recording, recordings } from './recordings.ts'
import { ResponseComparison } from './response-comparison.ts'

/** A recording that our response differs from on purpose. */
export interface Difference {
  /** Profile and recording: `default/108-reg-unknown-field`. */
  id: string
  reason: string
  /** Later versions of Consul respond as ours does. */
  later?: true
  /** Our response: the status, a space, and the beginning of the body. */
  answer: string
  /** Requests that undo what ours did and Consul refused, so that later recordings find the same state. */
  undo?: RecordedRequest[]
}

export interface Result {
  id: string
  priority: Recording['priority']
  asked: Pick<RecordedRequest, 'method' | 'path'>
  /** The difference from the recording; undefined: there is none. */
  difference: string | undefined
  /** The reason for an accepted difference. */
  reason?: string
  /** The response is that of later versions of Consul. */
  later?: true
  /** The known difference no longer exists. */
  mended?: true
}

export const differencesFile = new URL('differences.json', import.meta.url)
export const differences: Difference[] = JSON.parse(readFileSync(differencesFile, 'utf8'))

/**
 * @param known the accepted differences; none for a real Consul
 * @param onResult called for each response
 */
export async function replay(
  url: string,
  profile: Profile,
  known: readonly Difference[],
  onResult: (result: Result) => void,
): Promise<void> {
  const likeness = new ResponseComparison()
  const held: Promise<void>[] = []
  for (const recording of recordings(profile)) {
    const { priority, request } = recording
    const id = `${profile}/${recording.id}`
    const compared = compare(
      url,
      likeness,
      recording,
      known.find((each) => each.id === id),
    ).then((found) => onResult({ id, priority, asked: request, ...found }))
    // Requests that wait for a leader run in parallel.
    if (recording.held) held.push(compared)
    else await compared
  }
  await Promise.all(held)
  if (profile !== 'default') return
  for (const request of contractSetup) await sendRecorded(url, request)
  for (const contract of contracts()) {
    const { id, priority, path } = contract
    const difference = await contractDifference(url, contract)
    onResult({ id: `blocking/${id}`, priority, asked: { method: 'GET', path }, difference })
  }
}

async function compare(
  url: string,
  likeness: ResponseComparison,
  recording: Recording,
  known: Difference | undefined,
): Promise<Pick<Result, 'difference' | 'reason' | 'later' | 'mended'>> {
  const { response, eventually } = recording
  const request = likeness.translated(recording.request)
  let answer: ReceivedResponse
  let expected = recording
  try {
    if (request.path === nodesNearAgentPath) [expected, answer] = await nodesNearAgent(url, recording)
    else answer = await ('partial' in response ? begun(url, request) : sendRecorded(url, request))
    if (eventually && likeness.difference(recording, answer) !== undefined) {
      answer = await until(recording.id, async () => {
        const again = await sendRecorded(url, request)
        return likeness.difference(recording, again) === undefined ? again : undefined
      }).catch(() => answer)
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const same = 'error' in response && response.error === code
    return { difference: same ? undefined : `expected an answer, received ${message}` }
  }
  const difference = likeness.difference(expected, answer)
  if (known === undefined) return { difference }
  for (const undo of known.undo ?? []) await sendRecorded(url, undo)
  if (difference === undefined) {
    return {
      difference: 'is the same now; npm run conformance -- http --write takes it out of the differences',
      mended: true,
    }
  }
  const said = `${answer.status} ${answer.text}`
  if (!said.startsWith(known.answer)) return { difference: `expected "${known.answer}", received "${said}"` }
  return { difference, reason: known.reason, ...(known.later && { later: true }) }
}

/** The beginning of a response that does not end: a log, which a reload of the configuration writes to. */
async function begun(url: string, request: RecordedRequest): Promise<ReceivedResponse> {
  const answer = sendRecorded(url, request, (text) => text.includes('\n'))
  const state = { done: false }
  const over = () => {
    state.done = true
  }
  answer.then(over, over)
  while (!state.done) await sendRecorded(url, { method: 'PUT', path: '/v1/agent/reload' })
  return answer
}
