/** Reads and writes the notification settings in the agents' data directories, through Docker. Needs no token and no quorum. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import {
  type NotifySettings,
  notifyFileText,
  notifyResultFile,
  notifySettingsFile,
  parseNotifyResult,
  parseNotifySettings,
} from 'registry/notify-settings'
import { privateTarEntry, readTar, writeTar } from 'registry/tar'
import { during } from 'rollcall-core/engine/activities'
import { findAgent } from 'rollcall-core/engine/agent-container'
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { hostsAndWitnesses } from '../engine/cluster.ts'
import type { Resources } from './resources.ts'

const agentUser = 10_001
/** Each of the two requests of a trial can take ten seconds. */
const confirmationTimeout: Millis = 40_000

interface ClusterNotifySettings {
  newest: NotifySettings | undefined
  /** The hosts whose agents have confirmed the newest settings. */
  current: Host[]
}

/** A witness needs the settings too, because only the witness can report the loss of both servers. */
export async function readNotifySettings(resources: Resources): Promise<ClusterNotifySettings> {
  const reachable = await Promise.all(hostsAndWitnesses(resources).map((hosts) => hosts.reachable()))
  const copies = await Promise.all(
    reachable.flat().map(async (host) => {
      const settings = parseNotifySettings(await readAgentFile(host, notifySettingsFile))
      const isConfirmed =
        settings && parseNotifyResult(await readAgentFile(host, notifyResultFile))?.version === settings.version
      return { host, settings, isConfirmed }
    }),
  )
  const [newest] = copies.flatMap(({ settings }) => settings ?? []).sort((a, b) => b.version - a.version)
  return {
    newest: newest && { ...newest, trial: undefined },
    current: copies.flatMap(({ host, settings, isConfirmed }) =>
      isConfirmed && settings?.version === newest?.version ? host : [],
    ),
  }
}

/** Waits until the agent uses the settings. @returns why the trial has failed, or '' */
export async function applyNotifySettings(resources: Resources, host: Host, settings: NotifySettings): Promise<string> {
  const { engine, name } = host
  const { clock } = resources
  for (const hosts of hostsAndWitnesses(resources)) if (hosts.failureOf(host)) throw hosts.failureOf(host)
  const agent = await findAgent(engine)
  if (agent === undefined)
    throw new Refusal(`${name} has no container of Rollcall's agent. Set the agent's option notify.url_file there`)
  const content = Buffer.from(notifyFileText(settings))
  const entry = privateTarEntry(notifySettingsFile, content, { uid: agentUser, gid: agentUser })
  const body = Readable.from([await buffer(writeTar([entry]))])
  const headers = { 'content-type': 'application/x-tar' }
  await buffer(
    await engine.stream({ method: 'PUT', path: `/containers/${agent.id}/archive?path=/data`, headers, body }),
  )
  return during(`Waiting for the agent on ${name}`, async () => {
    for (const start = clock.now(); clock.now() - start < confirmationTimeout; await clock.pause(500)) {
      const result = parseNotifyResult(await readAgentFile(host, notifyResultFile))
      if (result?.version === settings.version) return result.failure
    }
    throw new Refusal(`the agent on ${name} has not confirmed the settings. Check that the agent is running`)
  })
}

/** Gives the newest settings to the other hosts, such as a host that has just joined. @returns whether all hosts have the settings */
export async function spreadNotifySettings(resources: Resources, known?: ClusterNotifySettings): Promise<boolean> {
  const { newest, current } = known ?? (await readNotifySettings(resources))
  if (newest === undefined) return true
  const results = hostsAndWitnesses(resources)
    .flatMap((hosts) => hosts.all)
    .filter((host) => !current.includes(host))
    .map((host) =>
      applyNotifySettings(resources, host, newest).then(
        () => true,
        (error) =>
          resources.log(
            `Warning: cannot set up the notifications on ${host.name}: ${messageOf(error).replace(/\.$/, '')}. To try again, run "docker rollcall notify".`,
          ),
      ),
    )
  return (await Promise.all(results)).every((result) => result === true)
}

/** '' for a missing file. */
async function readAgentFile({ engine }: Host, name: string): Promise<string> {
  const agent = await findAgent(engine)
  if (agent === undefined) return ''
  return engine.stream({ method: 'GET', path: `/containers/${agent.id}/archive?path=/data/${name}` }).then(
    async (archive) => {
      for await (const { content } of readTar([await buffer(archive)])) return (await buffer(content)).toString()
      return ''
    },
    (error) => (error.status === 404 ? '' : Promise.reject(error)),
  )
}
