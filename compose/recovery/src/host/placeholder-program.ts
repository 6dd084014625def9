/** A service's image may have no program that can sleep, so its placeholder gets this image's program, with its C library. */
import fs from 'node:fs'
import { placeholderDirectory } from 'rollcall-core/model/failover/failover-plan'

export function copyPlaceholderProgram(root: string): void {
  const directory = root + placeholderDirectory
  if (fs.existsSync(directory)) return
  const maps = fs.readFileSync('/proc/self/maps', 'utf8')
  const sources = {
    sleep: '/bin/sleep',
    loader: /\/\S+\/ld-\S+/.exec(maps),
    'libc.so.6': /\/\S+\/libc[.-]\S*so\S*/.exec(maps),
  }
  const temporary = fs.mkdtempSync(`${directory}-`)
  for (const [name, source] of Object.entries(sources))
    fs.writeFileSync(`${temporary}/${name}`, fs.readFileSync(`${source}`), { mode: 0o755, flush: true })
  fs.chmodSync(temporary, 0o755)
  fs.renameSync(temporary, directory)
}
