/** Commands that show a container's log, and what the registrator makes of it. Both are typed on its host. */
import { markOf } from '../../../api/container-meta.ts'
import { instanceName } from '../../../diagnosis/instance-names.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import type { Service } from '../../../model.ts'
import { type Content, type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'

/** The container's name, or its id where `SERVICE_ID` hides the name; undefined if no registrator registered it. */
export function containerOf(service: Service): string | undefined {
  const id = markOf(service, 'container')
  const name = instanceName(service.id)
  return id && (name === service.id ? id.slice(0, 12) : name)
}

/** Undefined for a name that Docker does not give, and that the commands would take for an option. */
export function containerCommands(container: string | undefined, hosts: string): Html | undefined {
  if (!container || container.startsWith('-')) return undefined
  const word = shellWord(container)
  return html`<p class="container"><span>On ${hosts}:</span> ${copyButton(`docker logs --tail 20 ${word}`)} ${copyButton(`registrator explain ${word}`)}</p>`
}

/** An instance's name in a table; it opens the commands if the instance is a container. */
export function instanceTitle(title: string, service: Service, host: string): Content {
  const commands = containerCommands(containerOf(service), host)
  return commands === undefined ? title : html`<details><summary>${title}</summary>${commands}</details>`
}
