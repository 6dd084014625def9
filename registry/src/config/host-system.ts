/** The files, the name and the addresses of this host. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { homedir, hostname } from 'node:os'
import { type HostAddress, hostAddresses } from './addresses/host-addresses.ts'

/** The parts of the host that the configuration needs. An interface, so that tests can replace it. */
export interface HostSystem {
  hostname(): string
  /** The home folder of the user. */
  home(): string
  /** @throws the error of the system */
  readFile(path: string): Uint8Array
  /** @returns the names in the folder @throws the error of the system */
  readFolder(path: string): string[]
  /** False also for a path that does not exist. */
  isFolder(path: string): boolean
  /** The addresses of all interfaces that are up. */
  addresses(): HostAddress[]
}

export const hostSystem: HostSystem = {
  hostname,
  home: homedir,
  readFile: (path) => readFileSync(path),
  readFolder: (path) => readdirSync(path),
  isFolder,
  addresses: hostAddresses,
}

/** This host, on which the file `-` is standard input if it is among the paths. */
export async function systemWithInput(
  paths: readonly string[],
  readBytes: (path: string) => Promise<Uint8Array>,
): Promise<HostSystem> {
  if (!paths.includes('-')) return hostSystem
  const input = await readBytes('-')
  return { ...hostSystem, readFile: (path) => (path === '-' ? input : hostSystem.readFile(path)) }
}

/** Expands `~/`, which shells leave as it is behind `=`. Not where there is a folder called `~`: an agent may have its data in it. */
export function homePath(path: string, host = hostSystem): string {
  return path.startsWith('~/') && !host.isFolder('~') ? host.home().replace(/\/$/, '') + path.slice(1) : path
}

/** False also for paths that do not exist or cannot be accessed: reading them reports why. */
function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}
