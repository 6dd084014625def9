/** The server that Docker clients talk to. */
import http, { type Server } from 'node:http'
import type { Cluster } from '../engines/cluster.ts'

export interface DockerProxy {
  /** Not listening yet. */
  server: Server
  /** Finishes the work on projects and releases their locks. */
  close(): Promise<void>
}

/** A proxy for any client, as the context uses it. */
export function createProxy(_cluster: Cluster): DockerProxy {
  return { server: http.createServer(), close: async () => {} }
}
