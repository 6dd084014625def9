/**
 * Starts a Traefik for the containers of all hosts (docs/guides/traefik.md). Traefik is no service of the Compose project, because one
 * of those services creates the private network. In a secured cluster, Traefik has a read-only token that only this host's agent accepts.
 */
import { hasImage, inspect, inspectImage } from '../host/engine.ts'
import {
  changedSettings,
  companionContainer,
  entryPath,
  nextTraefikContainer,
  proxyNetwork,
  removeEntryPoint,
  removeTraefik,
  sayKeptSecrets,
  traefikContainer,
} from '../host/entry-containers.ts'
import { textOf } from '../host/files.ts'
import type { Installation } from '../host/installation.ts'
import { awaitNetwork } from '../host/network-container.ts'
import { patiently, say } from '../host/terminal.ts'
import { urlHost } from '../lib/addresses.ts'
import { certificateFile } from '../lib/certificate-file.ts'
import { type Command, command, docker, when } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { lastLine, sha256, wordsOf } from '../lib/text.ts'
import { separateCertificates } from '../migrations/certificates.ts'
import { defaultTraefikImage } from '../remote/image-updates.ts'
import { awaitHook, holdProviderAddress, saveEntryFiles, startCompanion, startFloatingAddress } from './entry-point.ts'
import { type EntryPlan, hasOwnRoutes } from './entry-settings.ts'
import { preparePublishing } from './traefik-ports.ts'
import {
  awaitTraefik,
  isPreviousRelease,
  replaceTraefik,
  undoInterruptedReplacement,
  versionLabel,
} from './traefik-replacement.ts'

/** The file's name in the agent's container and in Traefik's. Release 0.9.0 lacks `registry/src/agent/acl/proxy-token.ts`. */
const tokenNameOf = (host: Installation): string =>
  isPreviousRelease(inspect(host.container('registry'), versionLabel)) ? 'distributed_client' : 'proxy'

export async function startTraefik(host: Installation, entry: EntryPlan): Promise<void> {
  saveEntryFiles(host, entry)
  host.update({
    TRAEFIK: 'yes',
    ACME_EMAIL: entry.email,
    ACME_SERVER: entry.acmeServer,
    ACME_CA_FILE: entry.acmeCaFile,
    ACME_DNS_PROVIDER: entry.dnsProvider,
    ACME_DNS_CREDENTIALS: entry.dnsCredentials && 'yes',
    FLOATING_IP: entry.floatingIp,
    ENTRY_HOOK: entry.hook && 'yes',
    ENTRY_HOOK_SETTINGS: entry.hookSettings && 'yes',
  })
  const image = host.setting('TRAEFIK_IMAGE') || defaultTraefikImage
  const bind = host.setting('HTTP_BIND')
  const pull = !hasImage(image) && (await patiently(`pulling ${image}`, docker`pull -q ${image}`.start()))
  if (pull && !pull.ok)
    fail(
      `could not pull the image ${image}: ${lastLine(pull.all)}. To use another image, set TRAEFIK_IMAGE in compose/.env`,
    )
  const agent = `${urlHost(!bind || bind === '0.0.0.0' || host.isInTunnel ? host.dnsBind : bind)}:8500`
  holdProviderAddress(host, entry)
  if (hasOwnRoutes(host) && !docker`network inspect ${proxyNetwork}`.succeeds())
    docker`network create --label rollcall.settings= ${proxyNetwork}`.must()
  const apiPath = secretApiPath(host, image)
  const flags = flagsOf(host, entry, agent, apiPath)
  const resolvers = [...new Set(flags.flatMap((flag) => /^--certificatesresolvers\.([^.]+)/i.exec(flag)?.[1] ?? []))]
  if (hasOwnRoutes(host)) startCompanion(host, entry, agent, { path: apiPath, resolvers })
  else
    say(
      'warning: TRAEFIK_OPTIONS uses the file provider, so Rollcall neither checks the sites nor relays challenges for other hosts',
    )
  const { prefix, networks } = preparePublishing()
  if (hasOwnRoutes(host)) networks.push(proxyNetwork)
  if (host.hasNetwork) networks.push('rollcall')
  const tokenName = tokenNameOf(host)
  const args = command`${containerOptions(host, entry, prefix, tokenName)} -e ENTRY_API_PATH=${apiPath} ${image} ${flags}`
  await replaceIfChanged(host, entry, { image, agent, args, networks, tokenName })
  // After a rollback, the previous Traefik needs its sidecar.
  if (!hasOwnRoutes(host)) removeEntryPoint(host)
  startFloatingAddress(host, entry.floatingIp)
  if (entry.hook) await awaitHook(entry)
  sayKeptSecrets(host, entry)
  sayAddress(host, entry)
}

export function stopTraefik(host: Installation): void {
  host.update({
    TRAEFIK: '',
    FLOATING_IP: '',
    ENTRY_HOOK: '',
    ENTRY_HOOK_SETTINGS: '',
    ACME_DNS_PROVIDER: '',
    ACME_DNS_CREDENTIALS: '',
  })
  removeTraefik(host)
  sayKeptSecrets(host)
  say('Traefik has been removed from this host')
}

/**
 * The path below which Traefik's API tells the sidecar about rejected routers, or '' for no API. The path comes from the network's ID,
 * which is random, stays the same, and is known only to the users of this host's Docker.
 */
function secretApiPath(host: Installation, image: string): string {
  // The user has an API of their own, or lets Traefik skip some routers.
  const hasOtherUse = /--api\b|consulcatalog\.(constraints|prefix)/i.test(host.setting('TRAEFIK_OPTIONS'))
  const version = inspectImage(image, versionLabel)
  const lacksBasePath = /^v?(2|3\.[0-2])\./.test(version)
  if (!hasOwnRoutes(host) || hasOtherUse || lacksBasePath) return ''
  const networkId = docker`network inspect --format {{.Id}} ${proxyNetwork}`.must()
  return networkId && `/${sha256(networkId)}`
}

const containerOptions = (
  host: Installation,
  { email, acmeCaFile, dnsProvider, dnsCredentials }: EntryPlan,
  portPrefix: string,
  tokenName: string,
): Command =>
  command`--restart unless-stopped -p ${portPrefix}80:80 -e SERVICE_IGNORE=1 --security-opt no-new-privileges:true --log-driver json-file --log-opt max-size=10m
    ${when(host.isSecure, '-e', `CONSUL_HTTP_TOKEN_FILE=/${tokenName}`)}
    ${when(email, command`-p ${portPrefix}443:443 -e ENTRY_WEBSECURE=yes -v ${host.project}_traefik-acme:/acme`, when(hasOwnRoutes(host) && !dnsProvider, '-e', 'ENTRY_HTTPS=yes'))}
    ${when(email && acmeCaFile, command`--security-opt label=disable -v ${acmeCaFile}:/acme-ca.pem:ro -e LEGO_CA_CERTIFICATES=/acme-ca.pem`)}
    ${when(dnsCredentials, '--env-file', entryPath(host, 'dnsCredentials'))}`

export function flagsOf(
  host: Pick<Installation, 'setting'>,
  { email, acmeServer, dnsProvider }: Pick<EntryPlan, 'email' | 'acmeServer' | 'dnsProvider'>,
  agent: string,
  apiPath: string,
): string[] {
  const flags: string[] = []
  const hasRoutes = hasOwnRoutes(host)
  const set = (section: string, ...settings: (string | false)[]): unknown =>
    flags.push(...settings.flatMap((each) => (each ? `--${section}.${each}` : [])))
  // Traefik accepts connections until a floating address has left. By default, Traefik cuts an upload off after a minute.
  const shared = [
    'transport.lifecycle.requestacceptgracetimeout=1s',
    'transport.respondingtimeouts.readtimeout=1h',
    hasRoutes && 'http.middlewares=rollcall-retry@file',
  ]
  set('entrypoints.web', 'address=:80', ...shared)
  // By default, each service would get a route, databases included. Traefik must start without a quorum, and drop a failed host soon.
  set('providers.consulcatalog', `endpoint.address=${agent}`, 'watch=true', 'exposedbydefault=false', 'stale=true')
  set('providers', 'providersthrottleduration=200ms')
  set('serverstransport', 'forwardingtimeouts.dialtimeout=2s')
  if (hasRoutes) set('providers.file', 'filename=/rollcall-routes.yml', 'watch=false')
  if (apiPath) set('api', `basepath=${apiPath}`, 'dashboard=false')
  if (email) {
    // On the published entry point, Traefik's own router for challenges would outrank the relay.
    if (hasRoutes) set('entrypoints.acme', 'address=127.0.0.1:8099')
    set('entrypoints.web.http.redirections.entrypoint', 'to=websecure', hasRoutes && 'priority=2000000000')
    set('entrypoints.websecure', 'address=:443', 'asdefault=true', 'http.tls.certresolver=letsencrypt', ...shared)
    // Holds the retries of an order back until the site's name leads to an entry host. Traefik has only one HTTP provider.
    if (hasRoutes && !dnsProvider && !/providers\.http/i.test(host.setting('TRAEFIK_OPTIONS')))
      set('providers.http', `endpoint=http://${companionContainer}.${proxyNetwork}.:8082`, 'pollinterval=1s')
    const challenge = dnsProvider
      ? `dnschallenge.provider=${dnsProvider}`
      : `httpchallenge.entrypoint=${hasRoutes ? 'acme' : 'web'}`
    set(
      'certificatesresolvers.letsencrypt.acme',
      `email=${email}`,
      `storage=${certificateFile(acmeServer)}`,
      challenge,
      acmeServer && `caserver=${acmeServer}`,
    )
  }
  return [...flags, ...wordsOf(host.setting('TRAEFIK_OPTIONS'))]
}

function prepareCertificateVolume({ project }: Installation): void {
  const volume = `${project}_traefik-acme`
  docker`volume create --label com.docker.compose.project=${project} --label com.docker.compose.volume=traefik-acme ${volume}`.must()
  separateCertificates(volume)
}

interface Settings {
  image: string
  agent: string
  /** The arguments of `docker create`. */
  args: Command
  /** Besides Docker's default network. */
  networks: readonly string[]
  tokenName: string
}

async function replaceIfChanged(host: Installation, entry: EntryPlan, settings: Settings): Promise<void> {
  const { image, agent, args, networks, tokenName } = settings
  const tokenFile = `/data/security/tokens/${tokenName}`
  const routes = `${host.root}/compose/traefik-routes.yml`
  const agentContainer = host.container('registry')
  // Traefik reads its token once, and an agent with a new data volume makes a new token.
  const token = host.isSecure ? docker`exec -u 10001 ${agentContainer} cat ${tokenFile}`.must() : ''
  undoInterruptedReplacement()
  const label = changedSettings(traefikContainer, image, args, networks, token, textOf(routes), entry.dnsCredentials)
  if (!label) return awaitTraefik()
  if (host.hasNetwork && !(await awaitNetwork(host)))
    fail('Traefik needs the private network, which is not ready; run this script again when it is ready')
  if (entry.email) prepareCertificateVolume(host)
  const next = nextTraefikContainer
  const steps = [
    docker`create --name ${next} --label ${label} ${args}`,
    docker`cp ${routes} ${next}:/rollcall-routes.yml`,
    ...(host.isSecure
      ? [command`sh -c 'docker cp "$0" - | docker cp - "$1"' ${agentContainer}:${tokenFile} ${next}:/`]
      : []),
    ...networks.map((network) => docker`network connect ${network} ${next}`),
  ]
  await replaceTraefik(host, { steps, image, agent, floatingIp: entry.floatingIp })
}

function sayAddress(host: Installation, { floatingIp, hook, email }: EntryPlan): void {
  if (floatingIp)
    say(
      `Traefik serves the websites of all hosts at ${floatingIp}, which moves to a healthy entry host; their domain names must lead to that address`,
    )
  else if (hook) say('Traefik serves the websites of all hosts, and one healthy entry host runs the entry hook')
  else if (email)
    say(
      'Traefik serves the websites of all hosts over HTTPS; their domain names must resolve to this host or to your load balancer, and ports 80 and 443 must be reachable',
    )
  else
    say(
      `Traefik serves the websites of all hosts at http://${urlHost(host.outerAddress)}; to enable HTTPS, add "--https EMAIL" with your email address`,
    )
  if (!host.setting('REGISTRATOR_LABELS').split(',').includes('traefik'))
    say(
      'Traefik labels of containers on this host are ignored; set REGISTRATOR_LABELS=traefik,prometheus in compose/.env, then run this script again',
    )
}
