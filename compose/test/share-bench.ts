/** `UnitBench` whose hosts can mount a NAS. A mount is only a line in the host's table of mounts, so hosts do not see each other's files. */
import fs from 'node:fs'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { put } from './file-site.ts'
import { UnitBench } from './unit-bench.ts'

export const media = '/mnt/media'
export const nfsOptions = { type: 'nfs', o: 'addr=nas.invalid', device: ':/films' }

interface MountLine {
  point?: string
  fileSystem?: string
  source?: string
}

export class ShareBench extends UnitBench {
  override volumeKeys: UnitBench['volumeKeys'] = { films: { driver_opts: nfsOptions } }

  mount(host: string, { point = media, fileSystem = 'nfs4', source = 'nas.invalid:/media' }: MountLine = {}): void {
    fs.mkdirSync(this.rootOf(host) + point, { recursive: true })
    this.#writeTable(host, `2 1 0:2 / ${point} rw - ${fileSystem} ${source} rw\n`)
  }

  mountEverywhere(line: MountLine = {}): void {
    for (const { name } of this.engines) this.mount(name, line)
  }

  unmount(host: string): void {
    this.#writeTable(host, '')
  }

  /** Keeps the other settings. */
  share(...keys: string[]): void {
    this.settings = { ...(this.settings as object), data: Object.fromEntries(keys.map((key) => [key, 'shared'])) }
  }

  /** Of the volume `films`. */
  optionsOn(host: string): unknown {
    return (this.engineOf(host).volumes.get('shop_films') as InspectedVolume | undefined)?.Options
  }

  /** The IDs of the project's containers. */
  get containerIds(): string[] {
    const containers = this.engines.flatMap((engine) => engine.containers)
    return containers.flatMap(({ Id, Labels }) => (Labels['com.docker.compose.project'] === 'shop' ? Id : []))
  }

  #writeTable(host: string, lines: string): void {
    put(this.rootOf(host), { 'proc/1/mountinfo': `1 0 8:1 / / rw - ext4 /dev/sda1 rw\n${lines}` })
  }
}
