/**
 * The file with the table of peers, from which this host connects at boot. A damaged file never stops the process:
 * the valid rows may still lead to the cluster, which has the whole table.
 */
import type { DeviceShape, TunnelHostShape } from 'registry/network-peers'
import { migratePeerFile } from '../../migrations/peer-file.ts'
import type { NetworkContext } from '../context.ts'
import { emptyTable, isDevice, type PeerTable, rowFault } from './peer-table.ts'

const format = 1
const advice = 'If this host cannot reach the cluster, run "scripts/join.sh --tunnel" with a new join token'

export const tableFileOf = (privateKeyFile: string): string => `${privateKeyFile}.peers`

export function savePeerTable({ tools, privateKeyFile }: NetworkContext, table: PeerTable): Promise<void> {
  return tools.write(tableFileOf(privateKeyFile), JSON.stringify({ Format: format, ...table }))
}

export async function loadPeerTable({ tools, log, privateKeyFile }: NetworkContext): Promise<PeerTable> {
  const file = tableFileOf(privateKeyFile)
  const warn = (reason: string): void => log('warn', `cannot read all saved peers from ${file}: ${reason}. ${advice}`)
  try {
    return readPeerTable(await tools.read(file), warn)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') warn((error as Error).message)
    return emptyTable
  }
}

/** The valid parts of the file. @param warn is called once if anything is left out */
export function readPeerTable(text: string, warn: (reason: string) => void = () => {}): PeerTable {
  let stored: Record<string, unknown>
  try {
    stored = migratePeerFile(JSON.parse(text))
  } catch {
    warn('the file is not valid JSON')
    return emptyTable
  }
  if (stored.Format !== format) {
    warn(`expected format ${format}, received ${JSON.stringify(stored.Format)}`)
    return emptyTable
  }
  const invalid: string[] = []
  const check = (name: string, isValid: boolean): boolean => {
    if (!isValid) invalid.push(name)
    return isValid
  }
  const rows = <Row>(name: string, isValid: (row: Row) => boolean): Row[] =>
    check(name, Array.isArray(stored[name]))
      ? (stored[name] as Row[]).filter((row, at) => check(`${name}[${at}]`, isValid({ ...row })))
      : []
  const optional = (name: keyof PeerTable, isValid: (value: unknown) => boolean): object =>
    name in stored && check(name, isValid(stored[name])) ? { [name]: stored[name] } : {}
  const table: PeerTable = {
    Hosts: rows<TunnelHostShape>('Hosts', (row) => !rowFault(row)),
    Devices: rows<DeviceShape>('Devices', isDevice),
    ...optional('Index', Number.isSafeInteger),
    ...optional('ListedAt', Number.isSafeInteger),
    ...optional('IsUnlisted', (value) => typeof value === 'boolean'),
  }
  if (invalid.length > 0) warn(`ignoring the invalid ${invalid.join(', ')}`)
  return table
}
