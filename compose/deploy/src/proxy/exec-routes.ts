/** The routes of exec instances. */
import { pipeline } from 'node:stream/promises'
import type { Call, ProxyContext, Route } from './call.ts'

export const execRoutes: Route[] = [
  [
    /^POST \/containers\/([^/]+)\/exec$/,
    async ({ containers, execs }, call, reference = '') => {
      const { host } = await containers.find(reference)
      const created = await execs.create(host, { path: call.path, body: await call.body() })
      containers.remember(created.Id, host, {})
      call.send(201, created)
    },
  ],
  [/^POST \/exec\/([^/]+)\/start$/, start],
  [
    /^\w+ \/exec\/([^/]+)\//,
    async ({ containers, execs }, call, id = '') =>
      call.relay(await call.open(await containers.findExec(id), execs.currentPath(call.path))),
  ],
]

/** A detached start, or a start without standard input. Other starts use a raw stream. */
async function start({ containers, execs }: ProxyContext, call: Call, id = ''): Promise<void> {
  const host = await containers.findExec(id)
  const { signal } = call
  const body = await call.body()
  const { response, output } = await execs.start(host, call.path, signal, async (path) => {
    const reply = await host.engine.open({ method: 'POST', path, body, signal })
    return { response: reply, output: reply, mayBeRefusal: [200, 500].includes(reply.statusCode ?? 0) }
  })
  call.response.writeHead(response.statusCode ?? 500, response.headers).flushHeaders()
  await pipeline(output, call.response)
}
