/** Messages as receivers take them: our JSON, the headers and text of ntfy, and the JSON of Slack and its relatives. */

import type { WebhookFormat } from '../api/plugin/notify-settings.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import { messageStatus, messageText } from './message-text.ts'
import type { NotificationMessage, ProblemChange } from './notification-state.ts'

/** The agent that sends, and its cluster. */
interface MessageSender {
  node: string
  datacenter: string
}

interface WebhookPayload {
  headers: Record<string, string>
  body: string
}

interface PayloadOptions {
  /** Marks the message as a test, for programs that receive it. */
  isTest?: boolean
  /** Shortens the message, for a chat that refuses long texts. */
  isShort?: boolean
}

export function webhookPayload(
  format: WebhookFormat,
  message: NotificationMessage,
  sender: MessageSender,
  { isTest = false, isShort = false }: PayloadOptions = {},
): WebhookPayload {
  switch (format) {
    case 'json':
      return { headers: jsonHeaders, body: JSON.stringify(jsonShape(message, sender, isTest)) }
    case 'ntfy':
      return ntfyPayload(message, sender)
    case 'slack':
      return {
        headers: jsonHeaders,
        body: JSON.stringify({ text: chatText(message, sender, isShort ? chatLengthMin : chatLengthMax) }),
      }
    default:
      return format satisfies never
  }
}

const jsonHeaders = { 'Content-Type': 'application/json' }

/** Our JSON format. docs/reference/notifications.md describes it: names and meanings stay. */
function jsonShape(message: NotificationMessage, { node, datacenter }: MessageSender, isTest: boolean): unknown {
  const { title, text } = messageText(message)
  return {
    ID: message.id,
    Time: rfc3339Time(message.at),
    Datacenter: datacenter,
    Agent: node,
    Test: isTest,
    Status: messageStatus(message),
    Title: title,
    Text: text,
    Problems: message.news.map(problemShape),
    More: message.more ?? 0,
  }
}

function problemShape({ id, state, status, title, detail, since, until, times }: ProblemChange) {
  return {
    ID: id,
    State: state,
    Status: status,
    Title: title,
    Detail: detail,
    Since: rfc3339Time(since),
    Until: until === undefined ? null : rfc3339Time(until),
    Seconds: until === undefined ? null : Math.round((until - since) / 1000),
    Times: times,
  }
}

/** The size limit for ntfy, which turns a text above 4,096 bytes into an attachment that phones do not show. */
const ntfyBytesMax = 4_000
const ntfyLooks = {
  critical: { Priority: 'high', Tags: 'rotating_light' },
  warning: { Priority: 'default', Tags: 'warning' },
  passing: { Priority: 'default', Tags: 'white_check_mark' },
}

function ntfyPayload(message: NotificationMessage, sender: MessageSender): WebhookPayload {
  const { title, text } = messageText(message)
  return {
    headers: {
      'Content-Type': 'text/plain; charset=utf-8',
      Title: headerText(title),
      ...ntfyLooks[messageStatus(message)],
      // A message with the same id replaces the former one.
      'X-Sequence-ID': message.id,
    },
    body: `${shortened(text, ntfyBytesMax - 200)}\n${signature(sender)}`.trimStart(),
  }
}

/** Encodes a text that is not ASCII as in RFC 2047: ntfy reads that, and HTTP takes nothing else. */
const headerText = (text: string) =>
  /^[\x20-\x7e]*$/.test(text) ? text : `=?UTF-8?B?${Buffer.from(text.replaceAll(/\s+/g, ' ')).toString('base64')}?=`

function shortened(text: string, bytesMax: number): string {
  if (Buffer.byteLength(text) <= bytesMax) return text
  // A character that is cut becomes U+FFFD.
  return `${Buffer.from(text)
    .subarray(0, bytesMax)
    .toString()
    .replace(/\ufffd+$/, '')}…`
}

const signature = ({ node, datacenter }: MessageSender) => `${datacenter}, reported by ${node}`

const chatMarks = { critical: '🔴', warning: '🟡', passing: '🟢' }
const chatLengthMax = 12_000
/** The lowest length limit among chats: Discord's. */
const chatLengthMin = 2_000

function chatText(message: NotificationMessage, sender: MessageSender, lengthMax: number): string {
  const { title, text } = messageText(message)
  for (let bytes = lengthMax; ; bytes = Math.floor(bytes * 0.9)) {
    const body = withoutDomains(harmless(shortened(text, bytes)))
    const lines = [`${chatMarks[messageStatus(message)]} ${harmless(title)}`, body, harmless(signature(sender))]
    const all = lines.filter((line) => line !== '').join('\n')
    // Escaping makes the text longer.
    if (all.length <= lengthMax || bytes === 0) return all
  }
}

const invisible = '\u200b'

/**
 * Escapes a text for chats. Slack reads `<…>` as links and mentions, and its relatives also find `@all`, addresses and
 * links of Markdown in plain text: an invisible space inside these prevents that.
 */
function harmless(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('@', `@${invisible}`)
    .replaceAll('://', `:${invisible}//`)
    .replaceAll('](', `]${invisible}(`)
}

/** Some chats make a link of every `example.com`. Titles stay as they are, so that names of hosts can be copied from them. */
const withoutDomains = (text: string) => text.replaceAll(/(?<=[\p{L}\d])\.(?=\p{L}{2})/gu, `${invisible}.`)
