/** `docker rollcall notify`: sets the receiver of notifications and the heartbeat on all hosts. No message repeats a URL. */
import { text } from 'node:stream/consumers'
import { print } from 'registrator/print'
import { isWebhookUrl, type NotifySettings, type WebhookFormat, webhookFormats } from 'registry/notify-settings'
import { lendTerminal } from 'rollcall-core/engine/activities'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import type { Cluster } from '../../engine/cluster.ts'
import { applyNotifySettings, readNotifySettings, spreadNotifySettings } from '../../resources/notify-settings.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'

const noSettings: NotifySettings = { version: 0, url: '', webhookFormat: 'json', heartbeatUrl: '' }

/** Exits with status 1 if a host lacks the settings. */
export async function notify(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { changes, isFormatGuessed } = await requestedChanges(args)
  let known = await readNotifySettings(resources)
  if (Object.keys(changes).length > 0) {
    const former = known.newest ?? noSettings
    // An unreachable host may have a higher number than the reachable hosts.
    const version = Math.max(former.version + 1, Date.now())
    const trial = { ...noSettings, ...changes }
    const advice = isFormatGuessed ? formatAdvice(trial.webhookFormat) : 'Check the URL'
    if (changes.url || changes.heartbeatUrl) await tryUrls(resources, { ...former, version, trial }, advice)
    known = { newest: { ...former, ...changes, version: version + 1 }, current: [] }
  }
  const isComplete = await spreadNotifySettings(resources, known)
  const { url, webhookFormat, heartbeatUrl } = known.newest ?? noSettings
  print(
    `Notifications: ${url ? `on, in the format ${webhookFormat}` : 'off, unless an agent has the option notify.url_file'}`,
  )
  print(`Heartbeat: ${heartbeatUrl ? 'every minute, while the cluster has no critical problem' : 'off'}`)
  return Number(!isComplete)
}

/** The previous URLs stay in use during the test, so neither a failure nor an interruption ends the notifications. */
async function tryUrls(resources: Resources, settings: NotifySettings, advice: string): Promise<void> {
  const host = await resources.hosts.primary()
  const failure = await applyNotifySettings(resources, host, settings).then(
    (reason) => reason && `on ${host.name}, ${reason}. ${advice}`,
    messageOf,
  )
  if (failure) throw new Refusal(`${failure}. The settings are unchanged.`)
  if (settings.trial?.url) print(`${host.name} has sent a test notification.`)
}

function formatAdvice(guessed: WebhookFormat): string {
  const others = webhookFormats.filter((format) => format !== guessed).join(' or ')
  return `Check the URL and the format. Rollcall has guessed the format ${guessed}; for another format, add --format with ${others}. A chat that expects the field "text" needs the format slack`
}

async function requestedChanges(
  args: readonly string[],
): Promise<{ changes: Partial<NotifySettings>; isFormatGuessed: boolean }> {
  const words = args.flatMap((word) => /^(--[^=]+)=(.*)$/s.exec(word)?.slice(1) ?? word)
  const lines = words.includes('-')
    ? (await lendTerminal('exclusive', () => text(process.stdin))).trim().split(/\s*\n\s*/)
    : []
  const { operands, values } = parseOperands(
    'notify',
    words.map((word) => (word === '-' ? (lines.shift() ?? '') : word)),
    [],
    ['format', 'heartbeat'],
  )
  if (operands.length > 1)
    throw new UsageError(`notify takes one URL, and received ${operands.length} arguments. Put the URL in quotes`)
  const format = webhookFormats.find((each) => each === values.format?.toLowerCase())
  if (values.format !== undefined && format === undefined)
    throw new UsageError(
      `--format is ${isWebhookUrl(values.format) ? 'a URL' : JSON.stringify(values.format)}; expected one of ${webhookFormats.join(', ')}`,
    )
  if (format && operands[0] === undefined) throw new UsageError('--format requires the URL of the receiver')
  const changes: Partial<NotifySettings> = {
    ...(operands[0] !== undefined && receiverAt(urlIn(operands[0], 'the receiver'), format)),
    ...(values.heartbeat !== undefined && { heartbeatUrl: urlIn(values.heartbeat, 'the heartbeat') }),
  }
  return { changes, isFormatGuessed: Boolean(changes.url) && format === undefined }
}

/** '' for `off`. */
function urlIn(word: string, subject: string): string {
  if (word === 'off') return ''
  if (isWebhookUrl(word.trim())) return new URL(word).href
  throw new UsageError(
    `the URL of ${subject} is invalid; expected https:// or http:// and no spaces, such as https://ntfy.sh/TOPIC, or "off"`,
  )
}

function receiverAt(address: string, format: WebhookFormat | undefined): Pick<NotifySettings, 'url' | 'webhookFormat'> {
  if (address === '' || format) return { url: address, webhookFormat: format ?? 'json' }
  const url = new URL(address)
  if (/(^|\.)discord(app)?\.com$/.test(url.hostname)) url.pathname = url.pathname.replace(/(\/slack)?\/?$/, '/slack')
  const isSlack = url.hostname === 'hooks.slack.com' || url.pathname.endsWith('/slack')
  return { url: url.href, webhookFormat: /^ntfy\b/.test(url.hostname) ? 'ntfy' : isSlack ? 'slack' : 'json' }
}
