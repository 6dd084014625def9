/**
 * Closes a container's HTTP keep-alive connections between two requests. A proxy with a pool of connections would otherwise keep sending
 * requests to the container until it stops, and the requests in progress would fail. The proxy's next connection reaches the successor.
 */
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { runPerl } from '../../helper/perl-helper.ts'

/** The container must be running. */
export function closingKeepAlives<T>(container: ContainerOnHost, work: () => Promise<T>): Promise<T> {
  return runPerl(container, { purpose: 'keep-alive', capabilities: ['NET_ADMIN', 'NET_RAW'] }, work)
}
