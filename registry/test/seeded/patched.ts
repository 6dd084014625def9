/**
 * Loads the product with a bug in it. `load` imports a module, and everything that it imports, a second time: with
 * `?bug=NAME` at the end of each URL, and with edits in the text of some files. So the product's code needs no hooks,
 * the unchanged modules remain usable beside the changed ones, and one process can test many bugs.
 *
 * An edit quotes the text that it replaces. Loading fails unless that text occurs exactly once: then the code has
 * changed, and the edit must be adapted.
 */
import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { fileURLToPath } from 'node:url'

export interface Edit {
  /** The file's path below `registry/src`. */
  file: string
  /** The text to replace; it must occur exactly once in the file. */
  find: string
  replace: string
}

const registry = new URL('../../', import.meta.url).href
const marked = /\?bug=([a-z0-9-]+)$/

export class Patches {
  readonly #edits = new Map<string, { edits: readonly Edit[]; open: string }>()
  readonly #hooks: { deregister(): void }

  constructor() {
    this.#hooks = registerHooks({
      resolve: (specifier, context, next) => {
        const resolved = next(specifier, context)
        const mark = marked.exec(context.parentURL ?? '')
        if (mark === null || marked.test(resolved.url) || !resolved.url.startsWith(registry)) return resolved
        return { ...resolved, url: `${resolved.url}${mark[0]}` }
      },
      load: (url, context, next) => {
        const changes = this.#edits.get(marked.exec(url)?.[1] ?? '')
        if (changes === undefined) return next(url, context)
        const file = fileURLToPath(url.replace(marked, ''))
        const own = changes.edits.filter((edit) => file === sourceFile(edit))
        let source = own.reduce(apply, readFileSync(file, 'utf8'))
        if (changes.open !== '' && file.startsWith(sourceFile({ file: changes.open }))) source = opened(source)
        return { format: 'module-typescript', source, shortCircuit: true }
      },
    })
  }

  /**
   * Loads the module at `file`, below `registry/`, with the edits made in it and in everything that it imports.
   * @param open the folder below `registry/src` whose classes get public fields instead of private ones, so that they
   * can be copied
   * @throws Error when an edit does not fit
   */
  async load<T>(name: string, edits: readonly Edit[], file: string, open = ''): Promise<T> {
    for (const edit of edits) apply(readFileSync(sourceFile(edit), 'utf8'), edit)
    this.#edits.set(name, { edits, open })
    return (await import(`${new URL(file, registry).href}?bug=${name}`)) as T
  }

  /** Removes the hooks; nothing can be loaded after this. */
  end(): void {
    this.#hooks.deregister()
  }
}

function sourceFile({ file }: { file: string }): string {
  return fileURLToPath(new URL(`src/${file}`, registry))
}

/** Replaces `#name` by `_name`. */
function opened(source: string): string {
  return source.replace(/#(?=[a-zA-Z])/g, '_')
}

/** @throws Error unless the text to replace occurs exactly once */
export function apply(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find)
  if (parts.length !== 2) {
    throw new Error(`registry/src/${file}: expected once, found ${parts.length - 1} times:\n${find}`)
  }
  return parts.join(replace)
}
