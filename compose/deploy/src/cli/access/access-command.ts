/** `docker rollcall access`: the people who have access to the cluster. */
import { UsageError } from '../command-line.ts'

export async function access([action = '']: string[]): Promise<number> {
  throw new UsageError(`access requires ls, add, revoke or rotate${action && `, and received "${action}"`}`)
}
