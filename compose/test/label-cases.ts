/** Labels for Traefik with and without faults. In each case, SITE stands for the site's name, and NAME for the name of its router. */
import type { Labels } from 'rollcall-core/model/docker-shapes'
import { flagsOf } from '../../scripts/installer/join/traefik.ts'
import type { LabelFault } from '../deploy/src/model/sites/label-faults.ts'
import { type TraefikSetup, traefikSetupOf } from '../deploy/src/model/sites/traefik-setup.ts'

export interface LabelCase {
  /** Without `traefik.http.`. The default rule is Host(`SITE`). */
  labels: string[]
  /** The URL that the labels are meant to serve, without the scheme. Default: `SITE/`. */
  url?: string
}

const rule = (text: string, url?: string): LabelCase => ({ labels: [`routers.NAME.rule=${text}`], ...(url && { url }) })
const router = (...settings: string[]): LabelCase => ({ labels: settings.map((each) => `routers.NAME.${each}`) })

/** Each fault has a correction. */
export const correctableCases: LabelCase[] = [
  rule('Host(`bücher.SITE`)', 'xn--bcher-kva.SITE/'),
  rule('Host(`SITE`,`www.SITE`) && PathPrefix(`/a`, `/b`)', 'www.SITE/b'),
  rule('Host(`SITE,www.SITE`)'),
  rule('Host(`https://SITE/wiki`)', 'SITE/wiki'),
  rule('Host(`SITE:443`)'),
  rule('HostHeader(`SITE`)'),
  rule('Host(`SITE`) && Headers(`User-Agent`, `rollcall-entry`)'),
  rule('HostRegexp(`{name:[a-z]{2,3}|blog}.SITE`)', 'www.SITE/'),
  rule('HostRegexp(`*.SITE`)', 'www.SITE/'),
  rule('Host(`SITE`) && Path(`/posts/{id}`)', 'SITE/posts/7'),
  rule('Host(`SITE`) && Query(`a=b`, `c=d`)', 'SITE/?a=b&c=d'),
  rule('Host(`SITE`) && pathPrefix(`a`)', 'SITE/a'),
  rule("Host('SITE')"),
  rule('Host(SITE)'),
  rule('"Host(`SITE`)"'),
  rule('(Host(`SITE`) && PathPrefix(`/`)'),
  rule('Host(`SITE`))'),
  rule('Host(`SITE`) and PathPrefix(`/`)'),
  rule('Host(`SITE`)\n&& PathPrefix(`/`)'),
  rule('Host(`SITE`) && PathRegexp("^/a\\.b")', 'SITE/a.b'),
  router('entrypoints=https'),
  router('entrypoints=web'),
  router('entrypoint=websecure'),
  router('certresolver=letsencrypt'),
  router('loadbalancer.passhostheader=true'),
  { labels: ['router.NAME.priority=5'] },
  { labels: ['middlewares.NAME.headers.accessControlAllowOrigin=*'] },
  { labels: ['middlewares.NAME.headers.frameDeny=yes'] },
  { labels: ['services.NAME.loadbalancer.port=80'] },
  { labels: ['services.NAME.loadbalancer.server.port=80', 'services.NAME-api.loadbalancer.server.port=80'] },
]

export const uncorrectableCases: LabelCase[] = [
  rule('Host:SITE'),
  rule('Host(`SITE`) || Host(``)'),
  rule('Host(`SITE`) && PathRegexp(`^/(?!admin)`)'),
  rule('Domain(`SITE`)'),
  router('priority=high'),
  router('timeout=5'),
  router('middlewares=secured@file'),
  router('tls.options=modern@file'),
]

export const faultlessCases: LabelCase[] = [
  rule('host("SITE") && Pathprefix(`/`,) // the shop'),
  rule('Host(`SITE`) &&\n  !Query(`debug`)\n'),
  rule('Host(`SITE`) || Host(`SITE:8443`)'),
  rule('Host(`*.SITE`)', 'www.SITE/'),
  rule('HostRegexp(`^\\p{L}{3}\\.SITE$`)', 'www.SITE/'),
  router('rule=Host(`SITE`,`www.SITE`)', 'ruleSyntax=v2'),
  router('entryPoints=http, websecure', 'tls.certResolver=letsencrypt', 'tls.domains[0].main=SITE'),
  { labels: ['routers.NAME-http.rule=Host(`SITE`)', 'routers.NAME-http.entrypoints=http'] },
  { labels: ['routers.NAME.middlewares=NAME', 'middlewares.NAME.ipwhitelist.sourcerange=127.0.0.0/8'] },
  { labels: ['middlewares.NAME.headers.sslredirect=true', 'middlewares.NAME.headers.customResponseHeaders.X-A=b'] },
]

/** The site is NAME.test. */
export function labelsOf({ labels }: LabelCase, name: string): Labels {
  const lines = ['routers.NAME.rule=Host(`SITE`)', ...labels].map((line) => `traefik.http.${filledIn(line, name)}`)
  return { 'traefik.enable': 'true', ...Object.fromEntries(lines.map((line) => line.split(/=(.*)/s))) }
}

export const filledIn = (text: string, name: string): string =>
  text.replaceAll('SITE', 'NAME.test').replaceAll('NAME', name)

export function withCorrections(labels: Labels, faults: readonly LabelFault[]): Labels {
  const corrected = { ...labels }
  for (const { key, correction } of faults) {
    if (correction === undefined) continue
    if ('value' in correction) corrected[key] = correction.value
    else {
      corrected[correction.key] = labels[key] as string
      delete corrected[key]
    }
  }
  return corrected
}

/** The command of the installer's Traefik. */
export function traefikCommand({ email = 'you@example.com', options = '' } = {}): string {
  const flags = flagsOf({ setting: () => options }, { email, acmeServer: '', dnsProvider: '' }, '10.0.0.1:8500', '/api')
  return ['/entrypoint.sh', ...flags].join(' ')
}

export const installedSetup = (settings?: Parameters<typeof traefikCommand>[0], version = 'v3.7.1'): TraefikSetup =>
  traefikSetupOf([
    { Command: traefikCommand(settings), Labels: { 'org.opencontainers.image.version': version } },
  ]) as TraefikSetup
