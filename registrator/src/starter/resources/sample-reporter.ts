/** Sends samples to the agent, and returns their shortages for a `ProblemPoller`. Never throws, because the starter also relays DNS. */
import type { Condition } from 'registry/notice-debouncer'
import type { ResourceSample } from 'registry/resources'
import type { Sampler } from './sampler.ts'

interface SampleReporterOptions {
  sampler: Pick<Sampler, 'sample'>
  /** @throws Error with the `status` of a refusal */
  send(sample: ResourceSample): Promise<void>
  say(message: string): void
}

/** The agent logs each refusal, so after some refusals in a row, only one of this many samples is sent. */
const refusalPause = 20
const refusalsMax = 4

export function sampleReporter({ sampler, send, say }: SampleReporterOptions): () => Promise<Condition[]> {
  // A full disk can stop Docker, so the last shortages stay while sampling fails.
  let shortages: Condition[] = []
  let refusals = 0
  let failure = ''
  return async () => {
    try {
      const { sample, conditions } = await sampler.sample()
      shortages = conditions.map((each) => ({ ...each, gracePeriod: 0 }))
      if (refusals >= refusalsMax && refusals % refusalPause !== 0) refusals++
      else {
        await send(sample)
        refusals = 0
        failure = ''
      }
    } catch (error) {
      const { message, status } = error as Error & { status?: number }
      if (status === 403 || status === 404) refusals++
      if (message !== failure) say(`cannot report the resource use, retrying: ${message}`)
      failure = message
    }
    return shortages
  }
}
