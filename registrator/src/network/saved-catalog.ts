/** The file with the hosts' catalog entries, from which this host connects at boot. After a rollback, 0.9.0 reads the same file. */
import type { CatalogServiceShape } from 'registry/client'
import type { NetworkContext } from './context.ts'
import { readHostEntries } from './host-entries.ts'

/** The name of this host, and the instances of all hosts. */
export interface SavedCatalog {
  host: string
  instances: CatalogServiceShape[]
}

export const hostsFileOf = (privateKeyFile: string): string => `${privateKeyFile}.hosts`

/** Undefined if the file is missing or damaged. */
export async function readSavedCatalog({ tools, privateKeyFile }: NetworkContext): Promise<SavedCatalog | undefined> {
  try {
    const saved = JSON.parse(await tools.read(hostsFileOf(privateKeyFile))) as SavedCatalog
    readHostEntries(saved.instances)
    return saved
  } catch {
    return undefined
  }
}
