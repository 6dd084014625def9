/**
 * The protocol for work on a host. The caller sends `[operation, ...arguments]`, and receives `{ result }` or `{ error }`, all as JSON. A table
 * of functions gives both sides their types. The two sides may be one release apart, so add an operation instead of changing an existing operation.
 */
import { messageOf, PluginError } from '../model/errors.ts'
import { type Channel, ChannelClosed } from './channel.ts'

export type OperationTable<T> = Record<keyof T, (...args: never[]) => unknown>
export type Result<T extends OperationTable<T>, N extends keyof T> = Awaited<ReturnType<T[N]>>
export type Call<T extends OperationTable<T>> = <N extends keyof T>(
  name: N,
  ...args: Parameters<T[N]>
) => Promise<Result<T, N>>

export type CallRequest = readonly [name: PropertyKey, ...args: unknown[]]

export interface Reply {
  result?: unknown
  error?: string
}

/** Starts the operation at once, and never fails. */
export const dispatch = (table: object, request: CallRequest): Promise<Reply> =>
  run(table, request).catch((error) => ({ error: messageOf(error) }))

async function run(table: object, [name, ...args]: CallRequest): Promise<Reply> {
  const operation: unknown = name in Object.prototype ? undefined : Reflect.get(table, name)
  if (typeof operation !== 'function')
    throw new Error(`the host does not have the operation "${String(name)}". Run "docker rollcall host upgrade"`)
  return { result: await operation.apply(table, args) }
}

/** @throws PluginError with the message of the operation's error */
export function resultOf<T>({ result, error }: Reply): T {
  if (error === undefined) return result as T
  throw new PluginError(500, error)
}

/** @param frames for an operation that receives frames */
export async function exchange(channel: Channel, request: CallRequest, frames?: AsyncIterable<Buffer>): Promise<Reply> {
  await channel.send(request)
  for await (const frame of frames ?? []) await channel.sendFrame(frame)
  return channel.receive()
}

/**
 * Answers one request after the other until the channel closes. The plugin of 0.9.0 looks for the names of the operations in the greeting.
 * @param endsAtError throws an error instead of sending it
 */
export async function serveCalls(channel: Channel, table: object, { endsAtError = false } = {}): Promise<void> {
  try {
    await channel.send(Object.keys(table))
    for (;;) {
      const request = await channel.receive<CallRequest>()
      await channel.send(await (endsAtError ? run : dispatch)(table, request))
    }
  } catch (error) {
    if (!(error instanceof ChannelClosed)) throw error
  }
}
