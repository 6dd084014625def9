// Compiles the parts of bundled programs in advance: writes PART.cache beside each, for scripts/packages/part-loader.ts.
// V8 takes a cache only from the same version of itself, with the same options.
//
//   node [OPTIONS OF THE PROGRAM] code-cache.mjs FOLDER...
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { Script } from 'node:vm'

for (const folder of process.argv.slice(2)) {
  const names = readdirSync(folder).filter((name) => name.endsWith('.js'))
  for (const name of names.sort()) {
    const file = join(folder, name)
    // V8 would compile a function at its first call. The cache notes the options, so they are the usual ones again when it is made.
    setFlagsFromString('--no-lazy')
    const script = new Script(readFileSync(file, 'utf8'), { filename: name })
    setFlagsFromString('--lazy')
    writeFileSync(`${file}.cache`, script.createCachedData())
  }
}
