/**
 * Decides between commands that claim the same name at once, for different projects. A command first reserves its claims, then reads the
 * earlier reservations, and only then looks at the containers. A reservation ends with the session of the project's lock, when the
 * containers exist. The later of two commands therefore finds either the reservation or the containers of the earlier command.
 */
import { randomUUID } from 'node:crypto'
import { type Client, textOf } from 'registry/client'
import type { Claim } from 'registry/traefik-claims'
import { Refusal } from 'rollcall-core/model/errors'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import { inRegistry, prefix } from 'rollcall-core/store/in-registry'
import * as z from 'zod/mini'
import { repeatingOnce } from './records.ts'

const folder = `${prefix}claims/`
const schema = z.object({ project: z.string(), claims: z.array(z.object({ kind: z.string(), name: z.string() })) })

interface Reservation {
  project: string
  claims: Claim[]
}

/** @returns the key of the reservation */
export async function reserveClaims({ kv }: Client, session: string, reservation: Reservation): Promise<string> {
  const key = `${folder}${reservation.project}/${randomUUID()}`
  const value = JSON.stringify({ format: storedFormat, ...reservation })
  if (await inRegistry(() => repeatingOnce(() => kv.put(key, value, { acquire: session })))) return key
  throw new Refusal(`the lock of project ${reservation.project} has expired. Run the command again.`)
}

/** @param ownKey undefined for a command without a lock, which reads all reservations and needs no quorum */
export async function earlierReservations({ kv }: Client, ownKey: string | undefined): Promise<Reservation[]> {
  const { value: pairs } = await inRegistry(() => kv.list(folder, ownKey ? { consistent: true } : { stale: true }))
  const ownIndex = pairs.find(({ Key }) => Key === ownKey)?.CreateIndex ?? Number.POSITIVE_INFINITY
  return pairs
    .filter(({ Session, CreateIndex }) => Session && CreateIndex < ownIndex)
    .map((pair) =>
      storedJson<Reservation>(textOf(pair), schema, `the key ${pair.Key}`, 'Run the command again in a minute.'),
    )
}

/** Never fails: the reservation ends with the lock at the latest. */
export async function withdrawReservation({ kv }: Client, key: string): Promise<void> {
  await kv.delete(key).catch(() => {})
}
