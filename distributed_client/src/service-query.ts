/** Queries the registry and DNS once. Both are injected, so it runs without a network in tests. */
import type { Client } from 'registry/client'
import { type Report, reportOf } from './report.ts'

/** Addresses of a name; empty when the name has none or does not exist. Rejects when no server answered. */
export type Resolve = (name: string) => Promise<string[]>

/** @throws Unreachable or UnexpectedAnswer when the registry gave no answer; DNS failing is part of the report. */
export async function queryService(client: Client, resolve: Resolve, service: string): Promise<Report> {
  const [entries, resolved] = await Promise.all([
    client.health.service(service, { stale: true }),
    resolve(`${service}.service.consul`).catch((error: Error) => error),
  ])
  return reportOf(service, entries.value, resolved)
}
