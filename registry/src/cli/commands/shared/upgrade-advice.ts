/** Advice for endpoints that agents of former releases do not have. */
import { UnexpectedAnswer } from '../../../client/client.ts'

/** @throws Error that names the upgrade in place of an answer 404 */
export async function upgradeAdvice<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    if (!(error instanceof UnexpectedAnswer) || error.status !== 404) throw error
    throw new Error(
      'the agent runs Consul or an older Rollcall release, which does not support this command; upgrade the agent',
    )
  }
}
