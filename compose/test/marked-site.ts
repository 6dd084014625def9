/** Parts for tests of `x-rollcall.data` on a `ProjectBench`. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import type { ProjectBench } from './project-bench.ts'

/** As Docker does at a creation, fills an empty volume at this path with the file `seed`, and gives the volume the mode 755. */
export function imitateImageDirectory(bench: ProjectBench, destination: string): void {
  for (const engine of bench.engines) {
    const create = engine.create.bind(engine)
    engine.create = (name, request) => {
      const container = create(name, request)
      const { Name, Source } = container.Mounts.find(({ Destination }) => Destination === destination) ?? {}
      if (Name === undefined) return container
      const { Binds, Mounts } = request.HostConfig
      const isCopied =
        !Binds?.some((bind) => bind.startsWith(`${Name}:`) && bind.includes('nocopy')) &&
        !Mounts?.some((mount) => mount.Source === Name && mount.VolumeOptions?.NoCopy)
      const directory = bench.rootOf(engine.name) + Source
      fs.mkdirSync(directory, { recursive: true })
      if (isCopied && fs.readdirSync(directory).length === 0) {
        fs.writeFileSync(`${directory}/seed`, 'from the image')
        fs.chmodSync(directory, 0o755)
      }
      return container
    }
  }
}

/** The entries and the mode of a directory in a mount of the service. */
export function directoryOf(bench: ProjectBench, service: string, path: string): { entries: string[]; mode: string } {
  const directory = bench.pathOf(service, path)
  return { entries: fs.readdirSync(directory).sort(), mode: (fs.statSync(directory).mode & 0o7777).toString(8) }
}

/** Extends the mount table during each test of the suite. @returns the file systems by their mount points, which the test fills in */
export function useMounts(): Map<string, string> {
  const mounts = new Map<string, string>()
  const { readFileSync } = fs
  const lines = () => [...mounts].map(([point, fileSystem]) => `1 1 0:1 / ${point} rw - ${fileSystem} source rw\n`)
  const withMounts = (path: string, options: never) =>
    path === '/proc/self/mountinfo' ? readFileSync(path, 'utf8') + lines().join('') : readFileSync(path, options)
  beforeEach(() => {
    mounts.clear()
    Object.assign(fs, { readFileSync: withMounts })
    syncBuiltinESMExports()
  })
  afterEach(() => {
    Object.assign(fs, { readFileSync })
    syncBuiltinESMExports()
  })
  return mounts
}
