/**
 * Traefik's sidecars, which `scripts/installer/join/entry-point.ts` starts (docs/reference/entry-point.md). Only the images include this program.
 *
 *   entry.mjs proxy                     answers for sites without a container, relays ACME challenges, repeats failed orders,
 *                                       checks the sites, and runs the entry hook
 *   entry.mjs await-hook                in the container of `proxy`: fails if the first run of the hook fails
 *   entry.mjs try-hook                  in the container of `proxy`: runs the hook once, whichever host is active
 *   entry.mjs served-sites              in Traefik's network namespace: prints the sites that Traefik serves
 *   entry.mjs await-sites SITES         in Traefik's network namespace: fails unless Traefik soon serves the printed sites
 *   entry.mjs floating-ip ADDRESS       runs keepalived while this host's Traefik responds
 *   entry.mjs check-address ADDRESS     fails unless this host can use the floating address
 *   entry.mjs release-address ADDRESS   removes what a killed `floating-ip` has left on the host
 *   entry.mjs hold-address ADDRESS      keeps a provider's floating IP on the interface `lo` until the process is stopped
 *
 *   CONSUL_HTTP_ADDR, CONSUL_HTTP_TOKEN_FILE   environment: the agent
 *   ENTRY_HTTPS, ENTRY_HOOK                    environment: `yes` if Traefik serves HTTPS, and the path of the hook
 *   ENTRY_API_PATH, ENTRY_RESOLVERS            environment: the secret path of Traefik's API, and Traefik's certificate resolvers
 *   ROLLCALL_HOST, ROLLCALL_ADDRESS            environment: this host
 */
import { asProgram, connect } from 'registry/connect'
import type { Millis } from 'registry/model'
import { createLog } from '../log.ts'
import { printError } from '../print.ts'
import { runFloatingAddress } from './floating/floating-process.ts'
import { checkAddress, releaseAddress } from './floating/host-address.ts'
import { holdAddress } from './held-address.ts'
import { awaitHook, tryHook } from './hook.ts'
import { runProxyCompanion } from './proxy-process.ts'
import { awaitSites, servedSites } from './served-sites.ts'

/** A new Traefik needs about a second to read the catalog, and the hosts need as long to admit its address. */
const siteTimeout: Millis = 20_000

async function main(): Promise<void> {
  const [command, operand = ''] = process.argv.slice(2)
  const {
    ENTRY_HTTPS,
    ENTRY_API_PATH: basePath,
    ENTRY_RESOLVERS,
    ENTRY_HOOK: hook,
    ROLLCALL_HOST: host = '',
  } = process.env
  const log = createLog({ minLevel: 'info', format: 'text', now: () => new Date().toISOString(), write: console.log })
  const client = () => connect({ timeout: 5_000 }, process.env, asProgram('registrator'))
  const stopped = new AbortController()
  for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => stopped.abort())
  const context = () => ({ client: client(), host, log, signal: stopped.signal })
  const api = basePath ? { basePath, resolvers: ENTRY_RESOLVERS?.match(/[^,]+/g) ?? [] } : undefined
  const ownProxy = { host: '127.0.0.1', http: 80, https: ENTRY_HTTPS === 'yes' ? 443 : undefined }
  if (command === 'proxy') await runProxyCompanion(context(), { hasHttps: ENTRY_HTTPS === 'yes', hook, api })
  else if (command === 'await-hook') await awaitHook()
  else if (command === 'try-hook') await tryHook(hook ?? '')
  else if (command === 'served-sites') process.stdout.write(JSON.stringify(await servedSites(client(), ownProxy)))
  else if (command === 'await-sites') await awaitSites(client(), ownProxy, JSON.parse(operand), siteTimeout)
  else if (command === 'floating-ip') await runFloatingAddress(context(), operand)
  else if (command === 'check-address') await checkAddress(client(), operand)
  else if (command === 'release-address') await releaseAddress(operand)
  else if (command === 'hold-address') await holdAddress({ log, signal: stopped.signal }, operand)
  else
    throw new Error(
      `expected proxy, await-hook, try-hook, served-sites, await-sites, floating-ip, check-address, release-address or hold-address, received "${command}"`,
    )
}

main().then(
  () => process.exit(0),
  ({ message }: Error) => {
    printError(message)
    process.exit(1)
  },
)
