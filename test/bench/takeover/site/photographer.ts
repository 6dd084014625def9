/**
 * Uploads ten photos a second, and deletes about as many. Every tenth upload takes up to 45 seconds. Half of the deletions hit one of the
 * first COUNT photos, and the others a photo that is at most 30 seconds old. Prints each stored photo, and each deletion before its request.
 *
 *   node photographer.ts COUNT
 */
import { randomBytes, randomInt } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { type ClientRequest, request } from 'node:http'
import { setTimeout } from 'node:timers/promises'

const count = Number(process.argv[2])
const interval = 100
const chunksPerUpload = 4
let address: string | undefined

async function followAddress(): Promise<never> {
  for (;;) {
    address = (await lookup('library', 4).catch(() => undefined))?.address ?? address
    await setTimeout(200)
  }
}

function begin(method: string, id: number, onSuccess = (): void => {}): ClientRequest {
  const options = { host: address, port: 8000, method, path: `/${id}`, signal: AbortSignal.timeout(90_000) }
  return request(options, (response) => {
    if (response.statusCode === 200) onSuccess()
    response.resume()
  }).on('error', () => {})
}

async function upload(id: number): Promise<void> {
  const isSlow = randomInt(10) === 0
  const pending = begin('PUT', id, () => {
    console.log(JSON.stringify({ event: 'stored', id, at: Date.now() }))
    // Many lifetimes are about as short as a round.
    if (randomInt(2) === 0) void setTimeout(30_000 * Math.random() ** 2).then(() => remove(id))
  })
  for (let chunk = 1; chunk <= chunksPerUpload; chunk++) {
    pending.write(randomBytes(randomInt(1, isSlow ? 200_000 : 5000)))
    if (isSlow && chunk < chunksPerUpload) await setTimeout(randomInt(15_000))
  }
  pending.end()
}

function remove(id: number): void {
  console.log(JSON.stringify({ event: 'deleted', id, at: Date.now() }))
  begin('DELETE', id).end()
}

void followAddress()
for (let due = Date.now(); ; due += interval) {
  await setTimeout(Math.max(0, due - Date.now()))
  if (address === undefined) continue
  void upload(due + randomInt(2))
  if (randomInt(2) === 0) remove(randomInt(count) + 1)
}
