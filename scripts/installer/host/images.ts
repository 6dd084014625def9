/** Loads the images of a release archive, and builds the images that are missing or were made from other sources. */
import { existsSync, rmSync } from 'node:fs'
import { command, docker, onTerminal, showErrors } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { linesOf } from '../lib/text.ts'
import { hasImage, inspectImage } from './engine.ts'
import { permits } from './files.ts'
import type { Installation } from './installation.ts'
import { failureOf, say } from './terminal.ts'

/** @returns false if outdated images could not be rebuilt. A host that has loaded its images may lack the tools. */
export async function provideImages({ root, hasSources }: Installation, names: readonly string[]): Promise<boolean> {
  const script = `${root}/scripts/images.sh`
  const build = async (images: string[]): Promise<boolean> => (await command`${script} ${images}`.start(onTerminal)).ok
  if (existsSync(`${root}/images.tar.gz`)) await loadArchive(`${root}/images.tar.gz`)
  const missing = names.filter((name) => !hasImage(`rollcall/${name}`))
  if (missing.length > 0) {
    if (!permits(script, 'X_OK'))
      fail(
        `the image rollcall/${missing[0]} is missing, and this directory has no sources to build it from. On a host that has a clone of the repository, run scripts/images.sh ${missing[0]} && scripts/join.sh --hand-out, then run the new join command here. Alternatively, unpack the release archive again`,
      )
    say(`building ${missing.join(' ')} (once per host)`)
    if (!(await build(missing))) fail('the build failed; see the error above')
  }
  const outdated = hasSources ? linesOf(command`${script} --older ${names}`.run(showErrors).text) : []
  if (outdated.length === 0) return true
  say(`rebuilding ${outdated.join(' ')}, because the sources have changed`)
  return build(outdated)
}

/** Deletes the archive, because each later run would otherwise undo a rollback. */
async function loadArchive(path: string): Promise<void> {
  say('loading the images of this release')
  if ((await failureOf('loading the images', docker`load -i ${path}`)) !== undefined)
    fail(`Docker could not load ${path} (see above); unpack the release archive again`)
  const built = inspectImage('rollcall/registry', '{{.Architecture}}')
  const engine = docker`version --format {{.Server.Arch}}`.must()
  if (built !== engine)
    fail(
      `the images are built for ${built}, but Docker on this host runs on ${engine}; build the images from a clone of the repository on this host`,
    )
  rmSync(path)
}
