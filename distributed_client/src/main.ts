#!/usr/bin/env node
/** The process: reads options, and prints a report per interval until a signal. */
import { getServers } from 'node:dns'
import DNS from 'dns2'
import type { Client } from 'registry/client'
import { asProgram, connect } from 'registry/connect'
import { parseOptions, type ReportOptions, usage } from './options.ts'
import { failureLine, linesOf } from './report.ts'
import { queryService, type Resolve } from './service-query.ts'

const rcodes = { noError: 0, noSuchName: 3 }
let lastReport = ''

const parsed = parseOptions(process.argv.slice(2), process.env)
if ('errors' in parsed) {
  console.error(`distributed_client: ${parsed.errors.join('; ')}\n\n${usage}`)
  process.exit(1)
}
if (parsed.options.help) {
  console.log(usage)
  process.exit(0)
}
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(0))
// The reader of a pipe may close it (`| head -4`); that is no error.
process.stdout.on('error', () => process.exit(0))
void run(parsed.options)

async function run(options: ReportOptions): Promise<void> {
  const client = clientOf(options)
  const resolve = resolverOf(options.dns)
  for (;;) {
    const startedAt = performance.now()
    const reached = await printReport(options, client, resolve)
    if (options.once) process.exit(reached ? 0 : 1)
    const wait = options.interval - (performance.now() - startedAt)
    await new Promise((elapsed) => setTimeout(elapsed, Math.max(0, wait)))
  }
}

/** Ends the process if a variable or a file for the connection is wrong. */
function clientOf({ registry }: ReportOptions): Client {
  try {
    return connect({ address: registry, timeout: 2000 }, process.env, asProgram('distributed_client'))
  } catch (error) {
    console.error(`distributed_client: ${(error as Error).message}`)
    process.exit(1)
  }
}

/** Prints one report; false when the registry gave none. */
async function printReport(options: ReportOptions, client: Client, resolve: Resolve): Promise<boolean> {
  try {
    const result = await queryService(client, resolve, options.service)
    print(options, options.json ? JSON.stringify(result) : linesOf(result).join('\n'))
    return true
  } catch (error) {
    const failure = error as Error
    if (options.json) print(options, JSON.stringify({ service: options.service, registryFailure: failure.message }))
    else print(options, failureLine(failure, { again: !options.once }))
    return false
  }
}

function print({ changes, json }: ReportOptions, report: string): void {
  if (changes && report === lastReport) return
  lastReport = report
  if (changes && !json) console.log(`\n${new Date().toISOString().slice(11, 19)} UTC`)
  console.log(report)
}

/** Queries the given server, or those of resolv.conf in turn until one answers. A name that does not exist has no addresses. */
function resolverOf(server: string | undefined): Resolve {
  const servers = (server === undefined ? getServers() : [server]).map(serverAddress)
  return async (name) => {
    let failure = new Error('no DNS server is configured')
    for (const { host, port } of servers) {
      const ask = DNS.UDPClient({ dns: host, port, timeout: 1000, socketType: host.includes(':') ? 'udp6' : 'udp4' })
      const addresses = async (type: 'A' | 'AAAA'): Promise<string[]> => {
        const { header, answers } = await ask(name, type)
        if (header.rcode !== rcodes.noError && header.rcode !== rcodes.noSuchName) {
          throw new Error(`responded with code ${header.rcode}`)
        }
        return answers.flatMap(({ address }) => (address === undefined ? [] : [address]))
      }
      try {
        const found = await addresses('A')
        // Some hosts have only IPv6 addresses.
        return found.length > 0 ? found : await addresses('AAAA')
      } catch (error) {
        failure = new Error(`DNS server ${host}:${port}: ${(error as Error).message}`, { cause: error })
      }
    }
    throw failure
  }
}

/** `1.2.3.4`, `1.2.3.4:53`, `::1`, `[::1]:53`. */
function serverAddress(text: string): { host: string; port: number } {
  const [, bracketed, plain, port = '53'] = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d+))?$/.exec(text) ?? []
  return { host: bracketed ?? plain ?? text, port: Number(port) }
}
