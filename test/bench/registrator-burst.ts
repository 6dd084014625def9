/**
 * Starts many containers of one service at once on a Docker host and queries DNS over TCP until several servers give them all. Prints as
 * JSON how many ms after its start the last `docker run` returned, and each server's answer was complete.
 *
 *   node test/bench/registrator-burst.ts SERVICE CONTAINERS SERVER...
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { streamDecode, streamEncode } from 'dns-packet'

export interface BurstTimes {
  returned: number
  /** Time until each server gave all containers, in the order of the servers. */
  answered: number[]
}

const port = 8600

/** @returns how many instances the answer names. An SRV record names the port, which differs for containers of one host. */
async function instancesAt(server: string, service: string): Promise<number> {
  const socket = connect({ host: server, port })
  const questions = [{ type: 'SRV' as const, name: `${service}.service.consul` }]
  socket.write(streamEncode({ type: 'query', id: 1, questions }))
  const parts: Buffer[] = []
  let length = 0
  for await (const part of socket) {
    parts.push(part as Buffer)
    length += (part as Buffer).length
    const bytes = Buffer.concat(parts)
    if (length >= 2 && length >= 2 + bytes.readUInt16BE(0)) break
  }
  socket.destroy()
  const records = streamDecode(Buffer.concat(parts)).answers ?? []
  return new Set(records.flatMap((record) => (record.type === 'SRV' ? [record.data.port] : []))).size
}

async function startContainer(service: string): Promise<void> {
  const child = spawn('docker', ['run', '-d', '-p', '80', '-e', `SERVICE_NAME=${service}`, 'small'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  const [code] = await once(child, 'exit')
  if (code !== 0) throw new Error(`docker run: exit ${code}`)
}

if (import.meta.main) {
  const [service = '', containers = '', ...servers] = process.argv.slice(2)
  const count = Number(containers)
  const started = performance.now()
  const since = () => performance.now() - started
  await Promise.all(Array.from({ length: count }, () => startContainer(service)))
  const returned = since()
  const complete = async (server: string) => {
    while ((await instancesAt(server, service)) < count) {
      if (since() - returned > 60_000) throw new Error(`${server} never gave all ${count} of ${service}`)
      // Pause between queries, to leave the host's two cores to the measured programs.
      await new Promise((again) => setTimeout(again, 5))
    }
    return since()
  }
  const answered = await Promise.all(servers.map(complete))
  console.log(JSON.stringify({ returned, answered } satisfies BurstTimes))
}
