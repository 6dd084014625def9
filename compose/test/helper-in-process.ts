/** Runs the programs of the helper containers in this process, on a directory that stands for the root directory of a host. */

import { mkdirSync, mkdtempSync, symlinkSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { PluginError } from 'rollcall-core/model/errors'
import { Channel } from 'rollcall-core/protocol/channel'
import type { Conversation, Helper, HelperContainer } from 'rollcall-core/protocol/helper-container'
import { serve } from 'rollcall-recovery/files/serve'
import { serveOperations } from 'rollcall-recovery/helper/serve-operations'
import { HostDisk } from '../deploy/src/helper/host-disk.ts'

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
