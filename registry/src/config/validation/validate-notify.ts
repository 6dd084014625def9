/** Messages about problems. Their files are not read here, so that a configuration can be validated on another machine. */
import { type WebhookFormat, webhookFormats } from '../../api/plugin/notify-settings.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateNotify(
  { text, has, isTrue, duration }: OptionReader,
  { errors, warnings }: Pick<ValidationContext, 'errors' | 'warnings'>,
): AgentConfig['notify'] {
  const pause = duration('notify.pause')
  const format = text('notify.format').toLowerCase()
  const isKnown = (word: string): word is WebhookFormat => (webhookFormats as readonly string[]).includes(word)
  if (!isKnown(format)) {
    errors.push(
      `notify.format: expected ${webhookFormats.join(', ')}, received ${JSON.stringify(text('notify.format'))}`,
    )
    return undefined
  }
  if (!has('notify.url_file')) {
    if (has('notify.headers_file') || format !== 'json' || isTrue('notify.check_output'))
      warnings.push(
        'notify.url_file is not set: no notifications are sent, and the other notify options have no effect',
      )
    return undefined
  }
  // The agent shows paths, so a secret URL or header must not be given in place of one.
  if (/^\w+:\/\//.test(text('notify.url_file')))
    errors.push('notify.url_file: expected the path of a file that contains the URL, received the URL itself')
  if (/^[\w-]+:\s/.test(text('notify.headers_file')))
    errors.push('notify.headers_file: expected the path of a file that contains the headers, received a header')
  return {
    urlFile: text('notify.url_file'),
    headersFile: text('notify.headers_file') || undefined,
    format,
    pause,
    withOutput: isTrue('notify.check_output'),
  }
}
