/** Detects the data directory of a Consul agent. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { BadRequest } from '../errors.ts'

/** Files of every Consul data directory; ours have `node.json` instead. */
const consulFiles = ['node-id', 'raft/raft.db']

/**
 * A user who replaces Consul with this program would otherwise get an empty cluster.
 * @throws BadRequest for the data directory of a Consul agent that was never used by one of ours
 */
export function refuseConsulDataDirectory(dataDir: string): void {
  const found = consulFiles.find((name) => existsSync(join(dataDir, name)))
  if (found === undefined || existsSync(join(dataDir, 'node.json'))) return
  throw new BadRequest(
    `${dataDir} has the state of a Consul agent (${found}), which this one cannot read: give it a folder of its own with ` +
      '-data-dir. Keys and the catalog come along with "consul snapshot save FILE" while Consul still runs, and ' +
      '"registry snapshot restore FILE" here',
  )
}
