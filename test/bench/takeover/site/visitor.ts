/** Sends 50 writes a second, of which every tenth is an upload. Prints the time of each acknowledgement, and the name of its upload. */
import { lookup } from 'node:dns/promises'
import { get } from 'node:http'
import { setTimeout } from 'node:timers/promises'

const interval = 20
let address: string | undefined

async function followAddress(): Promise<never> {
  for (;;) {
    address = (await lookup('web', 4).catch(() => undefined))?.address ?? address
    await setTimeout(200)
  }
}

function write(host: string, upload: number | undefined): void {
  const path = upload === undefined ? '/' : `/upload/${upload}`
  get({ host, port: 8000, path, signal: AbortSignal.timeout(10_000) }, (response) => {
    if (response.statusCode === 200) console.log(JSON.stringify({ at: Date.now(), upload }))
    response.resume()
  }).on('error', () => {})
}

void followAddress()
for (let due = Math.ceil(Date.now() / interval) * interval; ; due += interval) {
  await setTimeout(Math.max(0, due - Date.now()))
  if (address) write(address, due % (10 * interval) === 0 ? due : undefined)
}
