/** The error for endpoints that Consul does not have. */
import { UnexpectedAnswer } from '../../../client/client.ts'

/** @throws Error that names Consul in place of an answer 404 */
export async function rollcallOnly<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    if (!(error instanceof UnexpectedAnswer) || error.status !== 404) throw error
    throw new Error('the agent does not support this command, probably because it runs Consul', { cause: error })
  }
}
