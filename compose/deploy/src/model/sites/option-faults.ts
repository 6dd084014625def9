/** Finds misspelled keys and values of the wrong type. For one such label, Traefik drops all labels of the container. Pure. */
import { nearestWord } from 'registry/nearest-word'
import type { TraefikElement, TraefikLabel } from 'registry/traefik-labels'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import type { LabelFault } from './label-faults.ts'
import { traefikOptions } from './traefik-options.ts'
import type { TraefikSetup } from './traefik-setup.ts'

const kinds = ['routers', 'services', 'middlewares']
/** Traefik ignores the labels of these kinds. */
const ignoredKinds = ['serverstransports', 'models']
const renamedOptions: Record<string, string> = {
  'http.middlewares.headers.accesscontrolalloworigin': 'http.middlewares.headers.accesscontrolalloworiginlist',
}

export const isGoBoolean = (text: string): boolean => /^([01tfTF]|[Tt]rue|TRUE|[Ff]alse|FALSE)$/.test(text)

export function optionFaults(element: TraefikElement, { isNewer }: TraefikSetup): LabelFault[] {
  const { protocol, kind, settings } = element
  if (ignoredKinds.includes(kind)) return []
  return [...settings].flatMap(([property, label]): LabelFault[] => {
    const { key } = label
    if (/^middlewares\[\d+\]$/.test(property))
      return [{ key, reason: 'has no effect. List the middlewares in one label without an index, separated by commas' }]
    const option = `${protocol}.${kind}.${property.replace(/\[\d+\]/g, '')}`
    if (traefikOptions.has(option)) return valueFaults(option, label)
    if ([...traefikOptions].some(([each, type]) => type === 'map' && option.startsWith(`${each}.`))) return []
    const reason = 'is no option of Traefik 3'
    const meant = meantOption(option)
    if (meant !== undefined) return [{ key, reason, correction: { key: keyOf(meant, key) } }]
    return isNewer ? [] : [{ key, reason: `${reason}. Correct or remove the label` }]
  })
}

function valueFaults(option: string, { key, value }: TraefikLabel): LabelFault[] {
  const type = traefikOptions.get(option)
  if (type === 'integer' && !/^[-+]?\d+$/.test(value.trim()))
    return [{ key, reason: `is "${value}"; expected an integer` }]
  if (type !== 'boolean' || isGoBoolean(value.trim())) return []
  const meant = /^(yes|on|y|true)$/i.test(value) || (/^(no|off|n|false)$/i.test(value) ? false : undefined)
  const correction = meant === undefined ? undefined : { value: `${meant}` }
  return [{ key, reason: `is "${value}"; expected true or false`, correction }]
}

/** The option that is renamed, misspelled, in another kind of element, or at another depth. */
function meantOption(option: string): string | undefined {
  const [protocol, kind = '', ...parts] = option.split('.')
  const known = [...traefikOptions.keys()].filter((each) => each.startsWith(`${protocol}.`))
  const prefix = `${protocol}.${nearestWord(kind, kinds) ?? kind}.`
  const properties = known.flatMap((each) => (each.startsWith(prefix) ? each.slice(prefix.length) : []))
  const property = parts.join('.')
  const near = nearestWord(property, properties)
  return (
    renamedOptions[option] ??
    (near && prefix + near) ??
    known.find((each) => kinds.some((other) => each === `${protocol}.${other}.${property}`)) ??
    known.find((each) => each.startsWith(prefix) && each.endsWith(`.${property}`)) ??
    known.find((each) => each.startsWith(`${prefix}${parts[0]}.`) && each.endsWith(`.${parts.at(-1)}`))
  )
}

/** Takes the element's name, and the index of a domain, from the misspelled key. */
function keyOf(option: string, misspelled: string): string {
  const [protocol, kind, ...parts] = option.split('.')
  const property = parts.join('.').replace('domains.', `domains${/\[\d+\]/.exec(misspelled)?.[0] ?? '[0]'}.`)
  return `traefik.${protocol}.${kind}.${misspelled.split('.')[3]}.${property}`
}

/** The registrator leaves out the keys that have no element. That matters if such a key was meant as the container's only rule. */
export function unreadLabelFaults(labels: Labels, elements: readonly TraefikElement[]): LabelFault[] {
  if (elements.some(({ settings }) => settings.has('rule'))) return []
  return Object.keys(labels)
    .filter((key) => /\.rule$/i.test(key))
    .map((key) => {
      const name = /\.routers?\.([^.]+)\.rule$/i.exec(key)?.[1]
      const reason = 'is no option of Traefik 3'
      return name === undefined
        ? { key, reason: `${reason}. Write the rule as in traefik.http.routers.NAME.rule: Host(\`www.example.com\`)` }
        : { key, reason, correction: { key: `traefik.http.routers.${name}.rule` } }
    })
}
