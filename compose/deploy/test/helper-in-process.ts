/** Runs the programs of the helper containers in this process, on a directory that stands for the root directory of a host. */

import { mkdirSync, mkdtempSync, symlinkSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { Channel } from '../src/helper/channel.ts'
import { serve } from '../src/helper/files/serve.ts'
import type { Conversation, Helper, HelperContainer } from '../src/helper/helper-container.ts'
import { HostDisk } from '../src/helper/host-disk.ts'
import { serveOperations } from '../src/helper/serve-operations.ts'
import { PluginError } from '../src/model/errors.ts'

export async function helperOf(serveChannel: (channel: Channel) => Promise<void>): Promise<Helper> {
  const [toPlugin, toHost] = [new PassThrough(), new PassThrough()]
  const serving = serveChannel(new Channel(toHost, toPlugin))
  const failure = serving.then(
    () => new Promise<never>(() => {}),
    (error) => Promise.reject(new PluginError(500, `the helper container failed: ${error.message}`)),
  )
  failure.catch(() => {})
  const channel = new Channel(toPlugin, toHost)
  await channel.receive()
  return {
    channel,
    converse: (work) => Promise.race([work(channel), failure]),
    close: async () => {
      toHost.end()
      toPlugin.destroy()
      await serving.catch(() => {})
    },
  }
}

export const diskInProcess = (root: string) => new HostDisk(() => helperOf((channel) => serveOperations(channel, root)))

/** Stands in for `ProjectFiles.converse`. */
export async function converseInProcess<T>(
  root: string,
  { Binds = [] }: HelperContainer,
  conversation: Conversation<T>,
) {
  const base = mkdtempSync(`${root}-mounts-`)
  for (const [source, target] of Binds.map((bind) => bind.split(':'))) {
    mkdirSync(root + source, { recursive: true })
    symlinkSync(root + source, base + target)
  }
  const helper = await helperOf((channel) => serve(channel, base, () => {}))
  return helper.converse(conversation).finally(helper.close)
}
