/** Gives each planted bug its own copy of the modules in `compose/`. The URLs of that copy end in `?` and the position of the bug. */
import { registerHooks } from 'node:module'
import { sourceWith, urlOf } from '../../compose/test/histories/planted-bugs.ts'

export const plugin = new URL('../../compose/', import.meta.url).href

export function plantBugs(bugs: readonly Parameters<typeof sourceWith>[0][]): void {
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context)
      const mark = /\?\d+$/.exec(context.parentURL ?? '')?.[0] ?? ''
      return resolved.url.startsWith(plugin) ? { ...resolved, url: resolved.url + mark } : resolved
    },
    load(url, context, next) {
      const bug = bugs.find((each, number) => url === `${urlOf(each)}?${number}`)
      return bug ? { format: 'module-typescript', source: sourceWith(bug), shortCircuit: true } : next(url, context)
    },
  })
}
