/** Serves the pages of a `PageReader` to a browser, with styles and live updates, on a free port of the loopback. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { buildAssets } from '../../src/daemon/web-page/build-assets.ts'
import { webApp } from '../../src/web/web-app.ts'
import { pageDns } from './page-dns.ts'
import type { PageReader } from './page-reader.ts'

export async function servePages({ api, node }: PageReader): Promise<{ url: string; close(): void }> {
  const files = new Map((await buildAssets()).map((file) => [file.name, file]))
  const [script = '', worker = '', style = ''] = files.keys()
  const { clock, log } = node.options
  const app = webApp(api, {
    ...{ root: '/ui/', clock, log, build: '', valueBytesMax: 1024, dns: pageDns(node, api), hostNames: [] },
    assets: async () => ({ files, script, worker, style }),
    isStopping: () => !server.listening,
  })
  const server = createServer(async ({ url, headers: { host } }, response) => {
    const { status, headers, body } = await app.request(`http://${host}${url}`, {}, { host, address: '127.0.0.1' })
    // The browser ends the stream of updates by closing the connection.
    await pipeline(body ?? [], response.writeHead(status, Object.fromEntries(headers))).catch(() => {})
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  // Without the stream's heartbeats, the page reports a lost agent.
  const ticks = setInterval(() => node.advance(100), 100)
  server.on('close', () => clearInterval(ticks))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/ui/`,
    close: () => server.close().closeAllConnections(),
  }
}
