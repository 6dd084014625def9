/**
 * Bundles each program for the images: dist/PROGRAM.mjs runs the parts in dist/PROGRAM-parts/, which contain everything that the
 * program imports.
 *
 *   node scripts/bundle.ts [PROGRAM...]     all of them without a name. ROLLCALL_DIST names another directory
 */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { programs, root } from './packages/bundling.ts'
import { bundleParts, writeProgram } from './packages/parts.ts'

const dist = process.env.ROLLCALL_DIST ?? join(root, 'dist')
const asked = process.argv.slice(2)
const errors = asked.filter((name) => !(name in programs))
if (errors.length > 0) {
  console.error(`scripts/bundle.ts: expected any of ${Object.keys(programs).join(', ')}, received ${errors.join(', ')}`)
  process.exit(2)
}

for (const [program, entry] of Object.entries(programs)) {
  if (asked.length > 0 && !asked.includes(program)) continue
  if (!existsSync(join(root, entry))) {
    console.error(`scripts/bundle.ts: ${program} begins at ${entry}, which does not exist`)
    process.exit(1)
  }
  const folder = join(dist, `${program}-parts`)
  // These programs share the parts of the registrator, and are in no package.
  const companions = {
    starter: 'registrator/src/starter/main.ts',
    entry: 'registrator/src/entry/main.ts',
    recovery: 'compose/recovery/src/main.ts',
  }
  const entries = { [program]: entry, ...(program === 'registrator' && companions) }
  await bundleParts(entries, folder)
  for (const name of Object.keys(entries)) await writeProgram(join(dist, `${name}.mjs`), name, folder)
  const parts = readdirSync(folder)
  const size = parts.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
  console.log(`dist/${program}.mjs ${Math.ceil(size / 1024)} KiB in ${parts.length} parts`)
}
