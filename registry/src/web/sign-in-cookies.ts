/**
 * Cookies with the key of the sign-in (`acl/secret-hash.ts`), which every agent knows. Browsers send cookies to all ports of a host:
 * other programs there may see the key, which does not open the API. For the same reason there are two. A browser that has signed in
 * over HTTPS sends that cookie over nothing else, and lets no page over plain HTTP replace it.
 */
import type { Context } from 'hono'
import { deleteCookie, getCookie, setCookie } from 'hono/cookie'

const encrypted = '__Secure-rollcall-sign-in'
const plain = 'rollcall-sign-in'

/** The key of the request's sign-in; '' without one. */
export function signInKeyOf(context: Context): string {
  return getCookie(context, encrypted) ?? getCookie(context, plain) ?? ''
}

/** @param path below which the browser sends it @param key '' to sign out */
export function keepSignInKey(context: Context, path: string, key: string): void {
  // A proxy may speak HTTPS for the agent: the browser knows.
  const secure = context.req.header('origin')?.startsWith('https:') === true
  const options = { path, httpOnly: true, sameSite: 'Strict' } as const
  if (key !== '') {
    setCookie(context, secure ? encrypted : plain, key, { ...options, secure })
    return
  }
  if (secure) deleteCookie(context, encrypted, { ...options, secure })
  deleteCookie(context, plain, options)
}
