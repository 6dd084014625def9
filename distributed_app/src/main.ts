#!/usr/bin/env node
/** The process: the master, or one of its workers if the environment has a worker number. */
import { Resolver } from 'node:dns/promises'
import { hostname, networkInterfaces } from 'node:os'
import { createAdaptorServer } from '@hono/node-server'
import type { Client } from 'registry/client'
import { asProgram, connect } from 'registry/connect'
import type { Dns } from './discovery.ts'
import { Master } from './master.ts'
import { type AppOptions, parseOptions, usage } from './options.ts'
import { connectRedis } from './redis.ts'
import { checkIdOf, Worker } from './worker.ts'

const workerVariable = 'DISTRIBUTED_APP_WORKER'

const parsed = parseOptions(process.argv.slice(2), process.env, hostname())
if ('errors' in parsed) {
  console.error(`distributed_app: ${parsed.errors.join('; ')}\n\n${usage}`)
  process.exit(1)
}
if (parsed.options.help) {
  console.log(usage)
  process.exit(0)
}
const number = Number(process.env[workerVariable] ?? 0)
if (number === 0) runMaster(parsed.options)
else runWorker(number, parsed.options)

/** Ends the process if a variable or a file for the connection is wrong. */
function clientOf({ registry }: AppOptions): Client {
  try {
    return connect({ address: registry, timeout: 2000 }, process.env, asProgram('distributed_app'))
  } catch (error) {
    console.error(`distributed_app: ${(error as Error).message}`)
    process.exit(1)
  }
}

function runMaster(options: AppOptions): void {
  const client = clientOf(options)
  // A worker that is killed cannot say so itself, and its port is closed until the next one listens there.
  const reportLoss = (number: number, how: string) => {
    // Where this fails, the check expires with its TTL.
    client.agent.fail(checkIdOf(number), `its process exited (${how})`).catch(() => {})
  }
  const master = new Master({
    workers: 2,
    variable: workerVariable,
    log: console.log,
    onLost: reportLoss,
    onStopped: () => process.exit(0),
  })
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => master.stop())
  master.start()
}

function runWorker(number: number, options: AppOptions): void {
  const port = options.ports[number - 1] as number
  const log = (line: string) => console.log(line)
  const worker = new Worker({
    client: clientOf(options),
    dns: dnsOf(options.dns),
    connect: connectRedis,
    number,
    port,
    address: options.address,
    privateAddress: privateAddress(),
    redis: options.redis,
    random: { fraction: Math.random },
    log,
  })
  const server = createAdaptorServer({ fetch: worker.app.fetch })
  const stop = async () => {
    server.close()
    try {
      await worker.stop(AbortSignal.timeout(1000))
    } catch (error) {
      log(`[consul] service distributed_app (server${number}) could not be deregistered: ${(error as Error).message}`)
    }
    process.exit(0)
  }
  const stopOnce = once(stop)
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, stopOnce)
  process.on('disconnect', stopOnce)
  server.on('error', (error) => {
    log(`[worker ${number}] cannot listen on ${options.bind}:${port}: ${error.message}`)
    process.exit(1)
  })
  server.listen(port, options.bind, () => {
    log(`[worker ${number}] process ${process.pid} listening on ${options.bind}:${port}, registry ${options.registry}`)
    // Register only after the server listens.
    setInterval(() => worker.tick(performance.now()), 50)
  })
}

/** Containers of the network `rollcall` have addresses of 10.210.0.0/15. */
function privateAddress(): string | undefined {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  return addresses.find(({ address }) => /^10\.21[01]\./.test(address))?.address
}

function dnsOf(server: string | undefined): Dns {
  const resolver = new Resolver({ timeout: 1000, tries: 2 })
  if (server !== undefined) resolver.setServers([server])
  return {
    srv: (name) => resolver.resolveSrv(name).catch(emptyIfNotFound),
    addresses: async (name) => {
      const found = await resolver.resolve4(name).catch(emptyIfNotFound)
      return found.length > 0 ? found : resolver.resolve6(name).catch(emptyIfNotFound)
    },
  }
}

function emptyIfNotFound(error: NodeJS.ErrnoException): never[] {
  if (error.code === 'ENOTFOUND' || error.code === 'ENODATA') return []
  throw error
}

function once(action: () => Promise<void>): () => void {
  let done = false
  return () => {
    if (done) return
    done = true
    void action()
  }
}
