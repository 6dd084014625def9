/**
 * An agent publishes its coordinate 15 to 35 s after its start, and is the node nearest to itself from then on. The recorded agent
 * had no coordinate yet, so the expected order depends on how far our agent is.
 */
import { type ReceivedResponse, sendRecorded } from './http-client.ts'
import type { RecordedResponse, Recording } from './recordings.ts'

export const nodesNearAgentPath = '/v1/catalog/nodes?near=_agent'

const agentName = 'golden'

/** Sends the recorded request. @returns the recording to expect in the agent's state, and the agent's response */
export async function nodesNearAgent(url: string, recording: Recording): Promise<[Recording, ReceivedResponse]> {
  const answer = await sendRecorded(url, recording.request)
  const coordinate = await sendRecorded(url, { method: 'GET', path: `/v1/coordinate/node/${agentName}` })
  if (coordinate.status === 404) return [recording, answer]
  const response = recording.response as RecordedResponse
  const nodes: { Node: string }[] = JSON.parse(response.text ?? '')
  const text = JSON.stringify(nodes.sort((a, b) => Number(b.Node === agentName) - Number(a.Node === agentName)))
  // The coordinate may have arrived after the first response.
  return [{ ...recording, response: { ...response, text } }, await sendRecorded(url, recording.request)]
}
