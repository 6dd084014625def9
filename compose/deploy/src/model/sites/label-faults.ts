/**
 * Finds the labels with which Rollcall's Traefik would leave a site unserved or without a certificate. A label that Traefik merely
 * ignores or complains about is no fault. `registrator/test/entry-labels.test.ts` compares these rules with a real Traefik. Pure.
 */
import { settingOf, type TraefikElement, traefikElements } from 'registry/traefik-labels'
import { ruleFault } from 'registry/traefik-rule-faults'
import { typedText } from 'registry/typed-values'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { isGoBoolean, optionFaults, unreadLabelFaults } from './option-faults.ts'
import { routerFaults } from './router-faults.ts'
import type { TraefikSetup } from './traefik-setup.ts'

export interface LabelFault {
  key: string
  /** Completes "The label KEY …". Includes the advice if there is no correction. */
  reason: string
  correction?: { key: string } | { value: string } | undefined
}

export function labelFaults(allLabels: Labels, setup: TraefikSetup): LabelFault[] {
  const labels = Object.fromEntries(Object.entries(allLabels).filter(([key]) => key.startsWith('traefik.')))
  const [key = '', value = 'false'] = Object.entries(labels).find(([each]) => /^traefik\.enable$/i.test(each)) ?? []
  if (!isGoBoolean(typedText(value))) {
    const isMeantToEnable = /^(yes|on|y)$/i.test(typedText(value))
    return isMeantToEnable
      ? [{ key, reason: `is "${value}"; expected true or false`, correction: { value: 'true' } }]
      : []
  }
  if (!/^[t1]/i.test(typedText(value))) return []
  const elements = traefikElements(labels)
  return [
    ...unreadLabelFaults(labels, elements),
    ...elements.flatMap((element) => optionFaults(element, setup)),
    ...elements.flatMap((element) => ruleFaults(element, setup)),
    ...routerFaults(elements, setup),
  ]
}

function ruleFaults(element: TraefikElement, { defaultRuleSyntax }: TraefikSetup): LabelFault[] {
  const label = element.settings.get('rule')
  const isHttpRouter = element.protocol === 'http' && element.kind === 'routers'
  if (label === undefined || !isHttpRouter || (settingOf(element, 'rulesyntax') || defaultRuleSyntax) === 'v2')
    return []
  const fault = ruleFault(label.value.trim())
  if (fault === undefined) return []
  const { reason, rule } = fault
  return [{ key: label.key, reason, correction: rule === undefined ? undefined : { value: rule } }]
}

/** Ends with the corrected line, which the user can paste into the service's labels. */
export function labelFaultText(service: string, { key, reason, correction }: LabelFault): string {
  const sentence = `Traefik cannot serve ${service}: the label ${key} ${reason}.`
  if (correction === undefined) return sentence
  if ('key' in correction) return `${sentence} Rename the label to ${correction.key}`
  const value = correction.value.replaceAll('$', '$$$$')
  const isPlain = /^[a-z]/i.test(value) && !/: | #|^(true|false|null)$/.test(value)
  return `${sentence} Write:\n  ${key}: ${isPlain ? value : JSON.stringify(value)}`
}
