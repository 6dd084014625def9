/** Facts about this machine as Linux reports them; `http/endpoints/agent/host.ts` converts them to Consul's format. */
import { readdir, readFile, statfs } from 'node:fs/promises'
import { arch, hostname, machine, release, type } from 'node:os'

export interface HostFacts {
  hostname: string
  /** `Linux`, its release, and the architecture as the kernel names it: `x86_64`. */
  kernel: { name: string; release: string; architecture: string }
  /** Contents of the readable files, by path. */
  files: Readonly<Record<string, string>>
  processes: number
  /** The usage of the file system `/`, as returned by statfs(2). */
  disk:
    | { type: number; bsize: number; blocks: number; bfree: number; bavail: number; files: number; ffree: number }
    | undefined
  /** The system's error for each fact that is missing. */
  errors: string[]
}

const needed = ['/proc/meminfo', '/proc/cpuinfo', '/proc/stat', '/proc/uptime']
/** The files to read; every machine lacks some of them. */
const wanted = ['/etc/os-release', '/etc/debian_version', '/etc/machine-id', '/sys/class/dmi/id/product_uuid']

export async function hostFacts(): Promise<HostFacts> {
  const errors: string[] = []
  const failed = (error: Error) => {
    errors.push(error.message)
    return undefined
  }
  const files: Record<string, string> = {}
  const read = async (path: string, missing: (error: Error) => undefined) => {
    const text = await readFile(path, 'utf8').catch(missing)
    if (text !== undefined) files[path] = text
  }
  const [processes, disk] = await Promise.all([
    readdir('/proc').catch(failed),
    statfs('/').catch(failed),
    ...needed.map((path) => read(path, failed)),
    ...wanted.map((path) => read(path, () => undefined)),
  ])
  return {
    hostname: hostname(),
    kernel: { name: type(), release: release(), architecture: machine() || arch() },
    files,
    processes: (processes ?? []).filter((name) => /^\d+$/.test(name)).length,
    disk,
    errors,
  }
}
