/** The hosts that a command line names. */
import { engineUrl } from '../access/settings.ts'
import { UsageError } from '../command-line.ts'
import type { Server, ServerAddress } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'

/** @param word `[NAME=][USER@]HOST[:PORT]` */
export function parseServerAddress(word: string): ServerAddress {
  const [, chosenName = '', target = ''] = /^(?:([^=?]*)=)?(.*)$/s.exec(word) ?? []
  try {
    const url = engineUrl(target)
    if (url.startsWith('ssh://')) return { url, chosenName }
  } catch {
    // The message of that function names forms that these commands do not accept.
  }
  throw new UsageError(`expected a host as [NAME=][USER@]HOST[:PORT], received "${word}"`)
}

export const examineNewHosts = (laptop: Laptop, words: readonly string[]): Promise<Server[]> =>
  laptop.examineServers(words.map(parseServerAddress), {
    rootOption: 'the installation',
    check: ({ machine }) => machine.checkRequirements(),
  })

/** The operands, and then the host of `--witness`. */
export async function examineListedHosts(
  laptop: Laptop,
  { operands, values: { witness } }: HostOptions,
): Promise<(Server & { isToWitness: boolean })[]> {
  const hosts = await examineNewHosts(laptop, witness === undefined ? operands : [...operands, witness])
  return hosts.map((host, index) => ({ ...host, isToWitness: index === operands.length }))
}

/** Updates the facts after a change. Keeps the name, which the user may have chosen. */
export const refresh = async (host: Server): Promise<unknown> =>
  Object.assign(host, await host.machine.examine(), { name: host.name })
