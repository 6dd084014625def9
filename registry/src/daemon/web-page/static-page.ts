/** The page of `ui_dir`: files of a folder, as Consul serves them. Unknown paths get its `index.html`, whose script knows them. */
import { serveStatic } from '@hono/node-server/serve-static'
import { Hono } from 'hono'
import type { Mount } from '../../http/mount.ts'

export function staticPage(root: string, folder: string): Mount['respond'] {
  const app = new Hono()
  app.get('*', serveStatic({ root: folder, rewriteRequestPath: (path) => path.slice(root.length - 1) }))
  app.get('*', serveStatic({ root: folder, path: 'index.html' }))
  return (request) => app.fetch(request)
}
