/** The part of the npm package that `docker rollcall init` sends to hosts: the scripts, and the build context of the images. */
import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { linesOf } from '../installer/lib/text.ts'
import { allImages } from '../installer/remote/delivery.ts'
import { root, sourceHash } from './bundling.ts'

export function writeHostFiles(folder: string): void {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8')
  const copy = (path: string, part: string): void =>
    cpSync(join(root, path), join(folder, part, path), { recursive: true })
  for (const path of linesOf(read('scripts/host/files.txt'))) copy(path, 'files')
  copy('compose/image', 'context')
  const env = { ...process.env, ROLLCALL_DIST: join(folder, 'context/dist') }
  execFileSync(process.execPath, [join(root, 'scripts/bundle.ts')], { env, stdio: ['ignore', 'ignore', 'inherit'] })
  writeFileSync(join(folder, 'context/dist/sources'), `${sourceHash()}\n`)
  for (const name of allImages)
    writeFileSync(join(folder, `context/${name}.Dockerfile`), stagesFor(read('compose/Dockerfile'), name))
}

/** The classic builder runs every stage before its target, so each image gets a file with only the stages that it uses. */
function stagesFor(dockerfile: string, target: string): string {
  const [head, ...stages] = dockerfile.replaceAll(/^#.*\n/gm, '').split(/^(?=FROM )/m)
  const nameOf = (stage: string): string | undefined => / AS (\S+)/.exec(stage)?.[1]
  const used = new Set<string | undefined>([target])
  for (const stage of stages.toReversed())
    if (used.has(nameOf(stage))) for (const [, name] of stage.matchAll(/(?:^FROM |--from=)(\S+)/g)) used.add(name)
  return head + stages.filter((stage) => used.has(nameOf(stage))).join('')
}
