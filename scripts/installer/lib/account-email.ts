/**
 * Let's Encrypt creates no account, and thus no certificate, for some email addresses. The rules are those of `ValidEmail` in Boulder's
 * policy/pa.go. Boulder compares the top-level domain with the public suffix list; this file knows only the usual private names.
 */
import type { EntrySettings } from './entry-settings.ts'
import { fail } from './errors.ts'

const exampleDomains = ['example.com', 'example.net', 'example.org']
const privateSuffix =
  /\.(alt|corp|example|home|internal|intranet|invalid|lan|local|localdomain|localhost|private|test|\d+)$/
const domainName = /^([a-z\d]([a-z\d-]{0,61}[a-z\d])?\.){1,9}[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/

interface Installed {
  /** Whether the cluster has the address already, and must stay maintainable. */
  hasEmail: boolean
  /** The value of TRAEFIK_OPTIONS, which can name another authority. */
  traefikOptions: string
}

/** Fails for a new address that Let's Encrypt refuses. @returns a warning for such an address that is installed already */
export function checkAccountEmail(
  { email, acmeServer }: Pick<EntrySettings, 'email' | 'acmeServer'>,
  { hasEmail, traefikOptions }: Installed,
): string | undefined {
  const server = /\.caserver=(\S+)/i.exec(traefikOptions)?.[1] ?? acmeServer
  const usesLetsEncrypt = !server || URL.parse(server)?.hostname.endsWith('.letsencrypt.org')
  const reason = email && usesLetsEncrypt ? reasonOfRefusal(email) : undefined
  if (reason === undefined) return undefined
  const refusal = `Let's Encrypt refuses the email address "${email}", because ${reason}`
  if (!hasEmail) fail(`--https: ${refusal}. Replace it with your own email address`)
  return `${refusal}. Your sites get no certificates until you pass your own email address to --https`
}

function reasonOfRefusal(email: string): string | undefined {
  const mailbox = email.replace(/@[^@]*$/, '')
  const domain = email.replace(/.*@/, '').toLowerCase()
  if (/:|\.\.|^\.|\.$/.test(mailbox)) return `"${mailbox}" is not the name of a mailbox`
  if (exampleDomains.includes(domain)) return `${domain} is only a placeholder`
  return domainName.test(domain) && !privateSuffix.test(domain) ? undefined : `${domain} is not a public domain name`
}
