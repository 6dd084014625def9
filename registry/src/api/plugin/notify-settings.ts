/**
 * The file through which `docker rollcall notify` configures an agent, and the file in which the agent responds. Both are in the data
 * directory, so the URLs reach no key and no snapshot. Field names are stored; never rename them. Pure.
 */
import { parseJsonText } from '../../formats/json-text.ts'

export const notifySettingsFile = 'notify.json'
export const notifyResultFile = 'notify-result.json'
const fileFormat = 1

export const webhookFormats = ['json', 'ntfy', 'slack'] as const
export type WebhookFormat = (typeof webhookFormats)[number]

export interface NotifySettings {
  /** Increases with each change. */
  version: number
  /** '' leaves the receiver to the agent's options. */
  url: string
  webhookFormat: WebhookFormat
  /** '' for no heartbeat. */
  heartbeatUrl: string
  /** Asks the agent to try both URLs once, and to keep its former settings meanwhile. */
  trial?: Omit<NotifySettings, 'version' | 'trial'> | undefined
}

export interface NotifyResult {
  /** Of the settings that the agent uses. */
  version: number
  /** Why the trial has failed, or ''. */
  failure: string
}

export const isWebhookUrl = (text: string): boolean => /^https?:\/\/\S+$/i.test(text) && URL.canParse(text)

export const notifyFileText = (value: NotifySettings | NotifyResult): string =>
  JSON.stringify({ ...value, format: fileFormat })

/** Undefined if the text is damaged or has a newer format. The parser's error would reveal a URL. */
function parseFile<T extends { version: number }>(text: string, isValid: (value: T) => boolean): T | undefined {
  try {
    const value = parseJsonText(text) as T & { format: unknown }
    return value.format === fileFormat && Number.isSafeInteger(value.version) && isValid(value) ? value : undefined
  } catch {
    return undefined
  }
}

export const parseNotifySettings = (text: string): NotifySettings | undefined =>
  parseFile<NotifySettings>(text, (settings) =>
    [settings, settings.trial ?? settings].every(
      ({ url, heartbeatUrl, webhookFormat }) =>
        [url, heartbeatUrl].every((each) => each === '' || isWebhookUrl(each)) &&
        webhookFormats.includes(webhookFormat),
    ),
  )

export const parseNotifyResult = (text: string): NotifyResult | undefined =>
  parseFile<NotifyResult>(text, ({ failure }) => typeof failure === 'string')
