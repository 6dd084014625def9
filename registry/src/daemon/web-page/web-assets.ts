/**
 * The files that browsers load. `scripts/bundle.ts` replaces `loadAssets` by the files themselves, so that images need no
 * compiler.
 */
import type { Log } from '../../io/io.ts'
import type { WebAssets } from '../../web/web-options.ts'
import { loadAssets } from './load-assets.ts'

/** The files are built at the first call. */
export function webAssets(log: Log): () => Promise<WebAssets | undefined> {
  let loaded: Promise<WebAssets | undefined> | undefined
  const load = async () => {
    try {
      const [script, worker, style] = await loadAssets()
      if (script === undefined || worker === undefined || style === undefined) return undefined
      const files = new Map([script, worker, style].map((file) => [file.name, file]))
      return { files, script: script.name, worker: worker.name, style: style.name }
    } catch (error) {
      log('warn', 'web', `could not load the web UI's styles and scripts: ${(error as Error).message}`)
      return undefined
    }
  }
  return () => {
    loaded ??= load()
    return loaded
  }
}
