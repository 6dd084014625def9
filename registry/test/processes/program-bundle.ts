/** `node program-bundle.ts FOLDER` makes the programs for `program.ts`. Only one such process may run at a time. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { programs, root } from '../../../scripts/packages/bundling.ts'
import { bundleParts, writeProgram } from '../../../scripts/packages/parts.ts'

const folder = process.argv[2]!
const unfinished = `${folder}.unfinished`
const day = 86_400_000

if (!existsSync(folder)) {
  // Remove bundles of earlier sources. Tests that still run may need the latest of them.
  for (const name of readdirSync(dirname(folder))) {
    const other = join(dirname(folder), name)
    if (name !== 'lock' && Date.now() - statSync(other).mtimeMs > day) rmSync(other, { recursive: true })
  }
  rmSync(unfinished, { recursive: true, force: true })
  for (const [name, nodeOptions] of Object.entries({ registry: ['--max-semi-space-size=32'], registrator: [] })) {
    const parts = join(unfinished, `${name}-parts`)
    await bundleParts({ [name]: programs[name]! }, parts, {})
    await writeProgram(join(unfinished, `${name}.mjs`), name, parts)
    execFileSync(process.execPath, [...nodeOptions, join(root, 'compose/image/code-cache.mjs'), parts])
  }
  // As registry/bin/registry, which explains the options, but without a search for Node.
  const batched = '--test-udp-no-try-send'
  const knowsBatched = spawnSync(process.execPath, [batched, '--version']).status === 0
  const launcher = `#!/bin/sh
self=$(readlink -f "$0")
export ROLLCALL_CALLED_AS="\${0##*/}"
exec node --max-semi-space-size=32 ${knowsBatched ? batched : ''} "$self.mjs" "$@"
`
  writeFileSync(join(unfinished, 'registry'), launcher, { mode: 0o755 })
  renameSync(unfinished, folder)
}
