/** Parses the text of a Compose file. Load this module on demand, because the parser is large. Pure. */

import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { isNode, parseAllDocuments, visit } from 'yaml'
import { type ComposeDocument, entriesOf } from '../../model/settings/misplaced-keys.ts'

/** Leaves out a document whose aliases cannot be resolved. */
export function parseDocuments(text: string): ComposeDocument[] {
  // Compose also accepts a carriage return alone as the end of a line.
  return parseAllDocuments(text.replace(/\r\n?/g, '\n'), { merge: true, logLevel: 'silent' }).flatMap((document) => {
    const settings = document.get(settingsKey, true)
    const tags: unknown[] = []
    if (isNode(settings)) visit(settings, { Node: (_key, { tag }) => void tags.push(tag) })
    try {
      const content = Object.fromEntries(entriesOf(document.toJS({ maxAliasCount: -1 })))
      return { content, resetsSettings: tags.includes('!reset') || tags.includes('!override') }
    } catch {
      return []
    }
  })
}
