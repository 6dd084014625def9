/** The records of a snapshot as they are, also those that a restore skips. */
import { MessagePackDecoder } from '../../../formats/message-pack-decoder.ts'
import { type ArchiveMeta, readArchive } from '../../../http/endpoints/snapshot/archive.ts'
import { compression } from '../../../io/node-compression.ts'

interface SnapshotRecord {
  /** Consul's name for the record's kind, or `SnapshotHeader`. */
  type: string
  data: unknown
  bytes: number
}

const typeNames: Readonly<Record<number, string>> = {
  0: 'Register',
  2: 'KVS',
  3: 'Session',
  4: 'ACL',
  5: 'Tombstone',
  6: 'CoordinateBatchUpdate',
  7: 'PreparedQuery',
  9: 'Autopilot',
  11: 'ACLBootstrap',
  12: 'Intention',
  13: 'ConnectCA',
  14: 'ConnectCAProviderState',
  15: 'ConnectCAConfig',
  16: 'Index',
  17: 'ACLToken',
  19: 'ACLPolicy',
  22: 'ConfigEntry',
  23: 'ACLRole',
  25: 'ACLBindingRule',
  27: 'ACLAuthMethod',
  29: 'ChunkingState',
  30: 'FederationState',
  31: 'SystemMetadata',
}

/**
 * Reads and verifies the whole archive, also when its records cannot be decoded: `fault` then says why.
 * @param onRecord gets records that are unverified until this function resolves
 * @throws Refused when the archive is incomplete or invalid
 */
export async function readRecords(
  archive: AsyncIterable<Uint8Array>,
  onRecord: (record: SnapshotRecord) => unknown,
): Promise<{ meta: ArchiveMeta; fault: string | undefined }> {
  const decoder = new MessagePackDecoder()
  /** The type of the next value; undefined if that value is itself a kind. */
  let type: string | undefined = 'SnapshotHeader'
  let problem: string | undefined
  /** Bytes added since the end of the last record. */
  let bytes = 0
  const next = () => {
    try {
      return decoder.next()
    } catch (error) {
      problem = (error as Error).message
      return undefined
    }
  }
  const meta = await readArchive(archive, compression, async (piece) => {
    if (problem !== undefined) return
    decoder.add(piece)
    bytes += piece.length
    for (let data = next(); data !== undefined; data = next()) {
      if (type === undefined) type = typeNames[Number(data)] ?? `Unknown(${Number(data)})`
      else {
        await onRecord({ type, data, bytes: bytes - decoder.pendingBytes })
        bytes = decoder.pendingBytes
        type = undefined
      }
    }
  })
  return { meta, fault: problem ?? (bytes > 0 ? 'the snapshot data ends in the middle of a record' : undefined) }
}
