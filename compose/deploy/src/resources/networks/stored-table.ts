/** The subnet table as its key holds it. Each entry has its own format, so an unreadable entry blocks only its network. Pure. */

import { parseSubnet, type Subnet } from 'registrator/subnet'
import { sliceBits, subnetBits } from 'registry/spanning-networks'
import type { Refusal } from 'rollcall-core/model/errors'
import { storedFault, storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import { type SubnetEntry, tableKey } from './subnet-table.ts'

interface StoredTable {
  table: SubnetEntry[]
  unreadable: { value: unknown; name: unknown; range: Subnet | undefined; fault: Refusal }[]
}

const entrySchema = z.object({
  name: z.string(),
  id: z.string().check(z.regex(/^[0-9a-f]{64}$/)),
  subnet: z.string().check(z.refine((text) => parseSubnet(text)?.bits === subnetBits)),
  isInternal: z.boolean(),
  hosts: z.array(z.string()).check(z.maxLength(2 ** (sliceBits - subnetBits))),
  isRemoved: z.optional(z.boolean()),
})

export function parseTable(text = '[]'): StoredTable {
  const advice = `Correct the key with "registry kv edit ${tableKey}".`
  const stored: StoredTable = { table: [], unreadable: [] }
  for (const value of storedJson<unknown[]>(text, z.array(z.unknown()), `the key ${tableKey}`, advice)) {
    const { name, subnet } = Object(value)
    const fault = storedFault(value, entrySchema, `the record of network ${JSON.stringify(name)}`, advice)
    if (fault === undefined) stored.table.push(value as SubnetEntry)
    else
      stored.unreadable.push({
        value,
        name,
        fault,
        range: typeof subnet === 'string' ? parseSubnet(subnet) : undefined,
      })
  }
  return stored
}
