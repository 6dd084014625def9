/** Mounts an application like the web page below a path: which requests it answers, and which are redirected. */
import { redirect } from './path-redirect.ts'
import type { HttpRequest } from './request.ts'
import { parsePath, splitTarget } from './request-target.ts'
import { empty, type HttpResponse, text } from './response.ts'

export interface Mount {
  /** The application's path; ends in `/`. */
  root: string
  respond(
    request: Request,
    client: { host: string | undefined; address: string | undefined },
  ): Response | Promise<Response>
}

/** `mounted`: the application answers. Undefined: the request has nothing to do with it. */
export function mountResponse({ root }: Mount, request: HttpRequest): HttpResponse | 'mounted' | undefined {
  const { method, target, headers } = request
  const { path: sent } = splitTarget(target)
  const parsed = sent.includes('%') ? parsePath(sent) : undefined
  const path = parsed?.kind === 'path' ? parsed.path : sent
  const isRead = method === 'GET' || method === 'HEAD'
  if (isRead && `${path}/` === root) return redirect(root, 'GET', '')
  if (`${path}/`.startsWith(root)) return 'mounted'
  if (!isRead || path !== '/') return undefined
  // Browsers ask for HTML; scripts and health checks expect Consul's greeting.
  return headers.accept?.includes('text/html') ? empty(302, { Location: root }) : text(200, 'Consul Agent')
}
