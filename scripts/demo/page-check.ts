/**
 * Exits with status 0 if the web UI shows both ports of the demo application on both hosts:
 *
 *   node scripts/demo/page-check.ts http://HOST:PORT
 *
 * In a secured cluster, SIGN_IN_TOKEN has the token with which to sign in.
 */
const [origin = ''] = process.argv.slice(2)
const secret = process.env.SIGN_IN_TOKEN

const cookie = secret ? await signIn(secret) : ''
const response = await fetch(`${origin}/ui/services/distributed_app`, { headers: { cookie } })
const instances = new Set((await response.text()).match(/(?:10\.0\.77|127\.\d+\.\d+)\.(?:22|16):200[12]/g))
process.exitCode = instances.size === 4 ? 0 : 1

/** @returns the value of the Cookie header */
async function signIn(token: string): Promise<string> {
  const { headers } = await fetch(`${origin}/ui/sign-in`, {
    method: 'POST',
    headers: { origin },
    body: new URLSearchParams({ secret: token }),
    redirect: 'manual',
  })
  return headers
    .getSetCookie()
    .map((each) => each.split(';')[0])
    .join('; ')
}
