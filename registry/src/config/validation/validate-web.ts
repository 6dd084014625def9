/** The web page: `ui` and its relatives, and the `ui_config` of newer Consuls. */
import { hostIn, hostMistake, typedText } from '../../formats/typed-values.ts'
import type { WebConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'

const rootDefault = '/ui/'

export function validateWeb(
  { text, isTrue, optionalBoolean, list, map }: OptionReader,
  warnings: string[],
): WebConfig | undefined {
  const isEnabled = optionalBoolean('ui_config.enabled') ?? isTrue('ui')
  if (!isEnabled) return undefined
  return {
    root: root(text('ui_config.content_path') || text('ui_content_path'), warnings),
    folder: text('ui_config.dir') || text('ui_dir') || undefined,
    hostNames: list('ui_config.host_names').flatMap((given) => hostNames(given, warnings)),
    dashboard: dashboard(map('ui_config.dashboard_url_templates').service ?? '', warnings),
  }
}

/** Host names as browsers send them. One text may list several, and each may be an address copied from a browser. */
function hostNames(given: string, warnings: string[]): string[] {
  return (typedText(given).match(/[^\s,;]+/g) ?? []).map((word) => {
    const name = hostIn(word)
    if (name === undefined) warnings.push(`ui_config.host_names ${hostMistake(word)}`)
    return (name ?? word).toLowerCase().replace(/\.$/, '')
  })
}

/** The path with a slash at both ends; Consul takes it with and without them. */
function root(given: string, warnings: string[]): string {
  const path = `/${given.replace(/^\/+|\/+$/g, '')}/`
  if (path === '//') return rootDefault
  if (/^(\/[\w-]+)+\/$/.test(path) && !path.startsWith('/v1/')) return path
  warnings.push(
    `ui_content_path: expected a path outside /v1/ that contains only letters, digits, "-", "_" and "/", received "${given}"; serving the web UI at ${rootDefault} instead`,
  )
  return rootDefault
}

/** A link must lead to a web page: others could run a script. */
function dashboard(template: string, warnings: string[]): string | undefined {
  if (template === '') return undefined
  if (/^https?:\/\//i.test(template)) return template
  warnings.push(
    `ui_config.dashboard_url_templates: expected a URL that starts with http:// or https://, received "${template}"; dashboard links are disabled`,
  )
  return undefined
}
