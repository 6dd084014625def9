/** The ports of a service's containers, and the port that most likely serves the service's pages. Pure. */
import { isOfOtherProtocol } from 'registrator/known-ports'
import { union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { programOf } from './service-roles.ts'

/** The TCP ports that the image of each service exposes. Lacks a service whose image is unknown. */
export type ImagePorts = Readonly<Record<string, readonly number[]>>

/** Well-known ports of other protocols than HTTP. */
export const nonHttpPorts: ReadonlySet<number> = new Set([
  21, 22, 25, 53, 143, 389, 465, 587, 993, 1433, 1883, 3306, 4222, 5432, 5672, 6379, 9092, 11211, 26379, 27017,
])

/** Debuggers of Node.js and Python, and the live reload of development servers. */
const developmentPorts = [5678, 9229, 9230, 24678, 35729]
const usualPorts = [80, 3000, 5000, 8000, 8080]
/** The pages of programs that have another port with HTTP before them. */
const pagePorts = new Map([
  ['minio', 9001],
  ['portainer-ce', 9000],
  ['portainer-ee', 9000],
  ['rabbitmq', 15672],
])
const fastCgiPort = 9000

export const isTlsPort = (port: number): boolean => port % 1000 === 443

/** @param texts as in `expose` and in Docker's `ExposedPorts`: `80`, `53/udp` or `8000-8010/tcp`. A range counts as its first port */
export const tcpPortsIn = (texts: readonly string[]): number[] =>
  texts.flatMap((text) => (/^\d+(-\d+)?(\/tcp)?$/i.test(text) ? Number.parseInt(text, 10) : []))

export const exposedPortsOf = ({ expose = [] }: ComposeService): number[] => tcpPortsIn(expose)

/** The ports of the container, not of the host. */
export const publishedTargetsOf = ({ ports = [] }: ComposeService): number[] =>
  ports.flatMap(({ target, protocol = 'tcp' }) => (protocol === 'tcp' ? target : []))

/** The container's port behind port 80 of the host. */
export const targetOfPort80 = ({ ports = [] }: ComposeService): number | undefined =>
  ports.find(({ published, protocol = 'tcp' }) => published === '80' && protocol === 'tcp')?.target

/** Prefers plain HTTP, and then what the Compose file says to what the image says. Undefined if no port looks like HTTP. */
export function likelyHttpPort(service: ComposeService, imagePorts: readonly number[]): number | undefined {
  const sources = [publishedTargetsOf(service), exposedPortsOf(service), imagePorts]
  const isFastCgi = (port: number): boolean => port === fastCgiPort && /fpm/.test(service.image ?? '')
  const isPlainHttp = (port: number): boolean =>
    !nonHttpPorts.has(port) && !isOfOtherProtocol(port, 'http') && !isTlsPort(port) && !isFastCgi(port)
  const candidates = sources.map((ports) => ports.filter(isPlainHttp)).find(({ length }) => length > 0) ?? []
  const preferences = [
    (port: number) => port === pagePorts.get(programOf(service)),
    (port: number) => port === 80,
    (port: number) => usualPorts.includes(port),
    (port: number) => !developmentPorts.includes(port),
  ]
  const preferred = preferences.flatMap((isPreferred) => candidates.filter(isPreferred))
  return targetOfPort80(service) ?? preferred[0] ?? candidates[0] ?? union(...sources).find(isTlsPort)
}
