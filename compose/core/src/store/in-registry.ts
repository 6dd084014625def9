/** Where the plugin's keys are in the registry, and what to do if a request for those keys fails. */
import { UnexpectedAnswer } from 'registry/client'
import { during } from '../engine/activities.ts'
import { messageOf, PluginError } from '../model/errors.ts'

export const prefix = 'rollcall/deploy/'

/** Runs requests to the registry, and explains their failure. */
export async function inRegistry<T>(requests: () => Promise<T>): Promise<T> {
  try {
    return await during('Waiting for the registry', requests)
  } catch (error) {
    if (error instanceof PluginError) throw error
    const advice =
      error instanceof UnexpectedAnswer && error.status === 403
        ? `The token must be able to create sessions and to write keys below ${prefix}. Run \`docker rollcall connect\` again.`
        : 'Changes need a quorum of servers, because the registry records where data is. Run `registry status` on a host.'
    throw new PluginError(503, `cannot use the registry: ${messageOf(error)}. ${advice}`, { cause: error })
  }
}
