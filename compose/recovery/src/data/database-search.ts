/** Tells whether a mount holds a database, for which no advice may suggest `write-once`. */

import { nameOf } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { type FoundEntry, type VisitEntries, walkTree } from '../trees/walk.ts'
import type { DataItem } from './data-items.ts'
import { SqliteHeaders } from './sqlite-headers.ts'

const databaseTargets = /postgres|pgdata|mysql|mariadb|mongo|clickhouse|elasticsearch|opensearch|influx|cassandra/i
/** Files of PostgreSQL, InnoDB, MongoDB, and LevelDB or RocksDB. */
const markerName = /^(PG_VERSION|ibdata1|WiredTiger|MANIFEST-\d{6,})$/
/** These names are too common to count below the top. */
const markerPaths = ['/nodes', '/CURRENT']

/** By the path in this container. Only a mount that has been a candidate for advice has an entry. */
const headersByTop = new Map<string, SqliteHeaders>()
const searches = new SerialQueues()

/** Lists the whole mount unless it finds a database, so never call this during a pause. Also true if the mount cannot be read. */
export async function holdsDatabase({ root }: RecoveryContext, { name, place }: DataItem): Promise<boolean> {
  if (databaseTargets.test(name)) return true
  const top = root + place.path
  const headers = headersByTop.getOrInsertComputed(top, () => new SqliteHeaders())
  const search = async (): Promise<boolean> => {
    const excluded = new MountTable(root).networkPointsBelow(place.path).map((point) => root + point)
    const ending = new AbortController()
    const examine = (found: FoundEntry): undefined => {
      if (isMarker(found) || headers.isDatabase(found)) ending.abort()
    }
    const directory = (found: FoundEntry, visitEntries: VisitEntries): Promise<void> => {
      examine(found)
      return visitEntries()
    }
    headers.beginWalk()
    // After an early end, the next search takes the same way, and needs the results up to the database.
    await walkTree({ top, excluded, isStrict: false, signal: ending.signal }, { directory, other: examine }).finally(
      () => headers.endWalk(),
    )
    return ending.signal.aborted
  }
  return searches.run(top, search).catch(() => true)
}

const isMarker = ({ path, stats }: FoundEntry): boolean =>
  markerPaths.includes(path) || (stats.isFile() && markerName.test(nameOf(path)))
