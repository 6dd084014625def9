/**
 * Bundles each program for the images: dist/PROGRAM.mjs contains everything the program imports. Modules that it loads on demand,
 * like the registry's commands, are in dist/PROGRAM-parts/.
 *
 *   node scripts/bundle.ts [PROGRAM...]     all of them without a name
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { bundle, programs, root } from './packages/bundling.ts'

const asked = process.argv.slice(2)
const mistakes = asked.filter((name) => !(name in programs))
if (mistakes.length > 0) {
  console.error(
    `scripts/bundle.ts: expected any of ${Object.keys(programs).join(', ')}, received ${mistakes.join(', ')}`,
  )
  process.exit(2)
}

mkdirSync(join(root, 'dist'), { recursive: true })
for (const [program, entry] of Object.entries(programs)) {
  if (asked.length > 0 && !asked.includes(program)) continue
  if (!existsSync(join(root, entry))) {
    console.error(`scripts/bundle.ts: ${program} begins at ${entry}, which does not exist`)
    process.exit(1)
  }
  // Remove parts of earlier builds, whose names differ. Create the folder even if empty: the images copy it.
  rmSync(join(root, 'dist', `${program}-parts`), { recursive: true, force: true })
  mkdirSync(join(root, 'dist', `${program}-parts`))
  const { metafile } = await bundle({
    // The starter is in the image of the registrator, and in no package.
    entryPoints: { [program]: entry, ...(program === 'registrator' && { starter: 'registrator/src/starter/main.ts' }) },
    outdir: 'dist',
    outExtension: { '.js': '.mjs' },
    chunkNames: `${program}-parts/[name]-[hash]`,
    splitting: true,
    minifySyntax: true,
    minifyWhitespace: true,
    // Node prints the line that threw.
    lineLimit: 400,
  })
  const files = Object.entries(metafile.outputs)
  const size = files.reduce((sum, [, { bytes }]) => sum + bytes, 0)
  // The first file names its parts, and their names have hashes of what is in them.
  const hash = createHash('sha256')
    .update(readFileSync(join(root, 'dist', `${program}.mjs`)))
    .digest('hex')
    .slice(0, 12)
  console.log(
    `dist/${program}.mjs ${Math.ceil(size / 1024)} KiB in ${files.length} ${files.length === 1 ? 'file' : 'files'} ${hash}`,
  )
}
