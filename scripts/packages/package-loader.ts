/** Runs a program of the npm package, from the user's cache or from the folder of its parts. */
import { openPartCache } from './part-cache.ts'
import { runParts } from './part-loader.ts'

const { readFileSync } = process.getBuiltinModule('node:fs')

export function runPackaged(program: string, folder: string): void {
  // For a program that runs for days, a cache would only cost memory.
  const isCommand = program === 'docker-rollcall' || (program === 'registry' && process.argv[2] !== 'agent')
  const cache = isCommand ? openPartCache(program, folder.slice(folder.lastIndexOf('/') + 1)) : undefined
  runParts(`${program}.js`, {
    folder,
    read: (name) => cache?.files.get(name) ?? readFileSync(`${folder}/${name}`),
    has: (name) => cache?.files.has(name) ?? false,
    onCompiled: cache?.onCompiled,
  })
}
