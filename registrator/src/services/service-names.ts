/**
 * The names of a container's ports, under each scheme of naming. Pure.
 *
 * `image` is the rule of gliderlabs/registrator: the image's name, with the port where there are several. Unrelated projects use the
 * same images, so `project` names a container of Compose after project and service, and keeps the plain name for its main port. Under
 * `both` a port has both names. Where two applications want one name, the first keeps it, and the other one is set apart.
 */
import { crc32 } from 'node:zlib'
import { applicationDigest, isComposeApplication } from 'registry/application-digest'
import type { NamingScheme } from 'registry/container-marks'
import { isReservedName } from 'registry/reserved-names'
import { composeServiceOf } from '../docker/compose-labels.ts'
import type { Container } from '../docker/container.ts'
import { mainPort, portRanges, rangeReason } from './known-ports.ts'
import { metadataOf, splitList } from './metadata.ts'
import type { ServicePort } from './service-ports.ts'

export interface NamingRules {
  naming: NamingScheme
  /** `SERVICE_NAME=a,b` registers two services. */
  severalNames: boolean
  prefix: string
  claims: NameClaims
}

/** A container of this engine comes with its id alone, as it may have changed since. */
export type Holder = { application: string } | { container: string }

/** The use of names in the cluster, as the agent knows it. */
export interface NameClaims {
  /** The holders of a name, the strongest claim first. */
  holdersOf(name: string): readonly Holder[]
  /** Whether the container's services are registered apart from a name that was taken. */
  isApart(container: string): boolean
  /** Whether an instance has this name by its image, and will lose it. */
  isFormer(name: string): boolean
  /** Whether Traefik serves an instance of this name. */
  isRouted(name: string): boolean
}

export interface ServiceName {
  text: string
  /** Why the port has this name. */
  rule: string
  /** Under `both`: the name that was added to the former one. */
  isAdded: boolean
  /** The container has asked for a reserved name. */
  isRenamed?: true
  /** Values for the marks of the same names in `registry/container-marks`. */
  marks: { application?: string; takenName?: string; newName?: string }
}

/** A container with the ports that are services. */
export interface Candidate {
  container: Container
  ports: readonly ServicePort[]
  /** The container has several ports, counting those that are no services: `image` then adds the port to each name. */
  severalPorts: boolean
  /** Ports at which another container listens, in the network of this one; with that one's name. */
  lentPorts: ReadonlyMap<ServicePort, string>
}

/** The names of a port, or why it has none. */
export type PortNames = (port: ServicePort) => ServiceName[] | string

/** At least this many neighbouring ports are a range for data, such as the passive ports of FTP, and no services. */
const rangeLengthMin = 10
const labelLengthMax = 63

/** A container as the scheme `project` sees it. */
interface Claimant extends Candidate {
  name: string
  application: string
  mainPort: number | undefined
  /** Why ports have no name. */
  unnamed: ReadonlyMap<ServicePort, string>
}

/** @param candidates all of the engine's, in an order that is always the same @returns by the container's id */
export function serviceNames(candidates: readonly Candidate[], rules: NamingRules): Map<string, PortNames> {
  const claimants = candidates.map((candidate) => claimantOf(candidate, rules))
  const apart = rules.naming === 'image' ? new Set() : setApart(claimants, rules.claims)
  const byProject = (claimant: Claimant, port: ServicePort) =>
    namesByProject(claimant, port, apart.has(claimant), rules)
  const result = (namesOf: (claimant: Claimant, port: ServicePort) => ServiceName[] | string) =>
    new Map(
      claimants.map((claimant) => [
        claimant.container.id,
        (port: ServicePort) => unreserved(claimant, namesOf(claimant, port)),
      ]),
    )
  if (rules.naming === 'project') return result(byProject)

  const byImage = (claimant: Claimant, port: ServicePort): ServiceName[] => {
    const current = listOf(byProject(claimant, port))
    return (port.isBare ? [] : namesByImage(claimant, port, rules)).map((name, at) => {
      const same = current.find(({ text }) => text === name.text)
      return same ?? { ...name, marks: { ...name.marks, newName: current[at]?.text ?? '' } }
    })
  }
  const without = (port: ServicePort) =>
    port.isBare && rules.naming === 'image'
      ? `with the naming scheme "image", the port must be listed with its protocol; write "${port.containerPort}/tcp" under "expose:"`
      : 'its name still resolves to another application until you run "registry names project"'
  const former = claimants.flatMap((claimant) => claimant.ports.flatMap((port) => byImage(claimant, port)))
  const ending = new Set(former.flatMap(({ text, marks }) => (marks.newName === undefined ? [] : text)))
  // A former name goes on leading where it led, and nowhere else.
  const isFree = ({ text }: ServiceName) => !ending.has(text) && !rules.claims.isFormer(text)
  return result((claimant, port) => {
    const names = byImage(claimant, port)
    const current = rules.naming === 'both' ? byProject(claimant, port) : []
    const added = listOf(current).filter((name) => !names.some(({ text }) => text === name.text) && isFree(name))
    const all = [...names, ...added.map((name) => ({ ...name, isAdded: names.length > 0 }))]
    return all.length > 0 ? all : typeof current === 'string' ? current : without(port)
  })
}

const listOf = (names: ServiceName[] | string) => (typeof names === 'string' ? [] : names)

/** A container with the name of a service of Rollcall would get the requests of agents, or pass for an entry host. */
function unreserved({ application }: Claimant, names: ServiceName[] | string): ServiceName[] | string {
  if (typeof names === 'string') return names
  return names.map((name) => {
    if (!isReservedName(name.text)) return name
    const rule = `the name ${name.text} is reserved for Rollcall`
    return { ...name, text: `${name.text}-${shortHash(application)}`, rule, isRenamed: true }
  })
}

function claimantOf(candidate: Candidate, { prefix }: NamingRules): Claimant {
  const { container, ports, lentPorts } = candidate
  const compose = composeServiceOf(container)
  const name = dnsLabel(
    compose === undefined ? imageName(container.image).replaceAll('.', '-') : joinedWords(compose.words),
  )
  const unnamed = new Map(
    [...lentPorts].map(([port, guest]) => [
      port,
      `the port belongs to ${guest}, which shares the network of this container`,
    ]),
  )
  const ranges = portRanges(ports, rangeLengthMin)
  const plain = (port: ServicePort) => chosenName(container, port, prefix) ?? name
  const isRangeAlone = ranges.flat().length === ports.length
  for (const range of ranges) {
    const reason = rangeReason(range, prefix)
    for (const port of range) {
      if (port.metadata.ofPort.size === 0 && !(isRangeAlone && port.containerPort === ports[0]?.containerPort))
        unnamed.set(port, reason)
    }
  }
  const named = ports.filter((port) => !unnamed.has(port))
  const main =
    named.find((port) => ownName(port) === plain(port))?.containerPort ??
    mainPort(container, named, (port) => !!ownName(port))
  const location = compose === undefined ? '' : ` of ${compose.place}`
  return {
    ...candidate,
    name,
    application: `${repositoryOf(container)} port ${main}${location}`,
    mainPort: main,
    unnamed,
  }
}

/** `SERVICE_80_NAME` */
const ownName = ({ metadata }: ServicePort) => (metadata.ofPort.has('name') && metadata.values.get('name')) || undefined

/** `SERVICE_NAME`, also for a port with a name of its own. */
function chosenName(container: Container, port: ServicePort, prefix: string): string | undefined {
  const { values } = port.metadata.ofPort.has('name')
    ? metadataOf(container, { ...port, containerPort: 0 }, prefix)
    : port.metadata
  return values.get('name') || undefined
}

/**
 * The containers whose name another application has. One that was set apart stays so while nobody has the name: the other
 * application may be restarting, and its clients must not reach this one meanwhile.
 */
function setApart(claimants: readonly Claimant[], claims: NameClaims): Set<Claimant> {
  const wanting = claimants.filter(({ ports }) => ports.some(({ metadata }) => !metadata.values.get('name')))
  const apart = new Set<Claimant>()
  for (const [name, rivals] of Map.groupBy(wanting, (claimant) => claimant.name)) {
    const holders = claims
      .holdersOf(name)
      .flatMap<Pick<Claimant, 'application'> & Partial<Claimant>>((holder) =>
        'container' in holder ? (rivals.find(({ container }) => container.id === holder.container) ?? []) : holder,
      )
    const free = rivals.filter(({ container }) => !claims.isApart(container.id))
    const holder = holders[0] ?? free.find((rival) => !isOfCompose(rival)) ?? free[0]
    for (const rival of rivals) {
      const isSame =
        rival.application === holder?.application ||
        applicationDigest(rival.application) === holder?.application ||
        isSameService(rival.container, holder?.container)
      // Containers without Compose share the name of their image, which is all that their users can guess.
      const sharesName = holder !== undefined && !isOfCompose(holder) && !isOfCompose(rival)
      if (!isSame && !sharesName) apart.add(rival)
    }
  }
  return apart
}

const isOfCompose = ({ application }: Pick<Claimant, 'application'>) => isComposeApplication(application)

/** The old and the new container of a deployment without a pause may differ in image and port. */
function isSameService(one: Container, other: Container | undefined): boolean {
  const [first, second] = [composeServiceOf(one), other && composeServiceOf(other)]
  return first?.origin !== undefined && first.origin === second?.origin && first.place === second.place
}

function namesByProject(
  claimant: Claimant,
  port: ServicePort,
  isApart: boolean,
  rules: NamingRules,
): ServiceName[] | string {
  const { container, name, application, unnamed } = claimant
  const reason = unnamed.get(port)
  if (reason !== undefined) return reason
  const isPlain = port.containerPort === claimant.mainPort || ownName(port) !== undefined
  const suffix = isPlain ? '' : `-${port.containerPort}`
  const why = isPlain ? '' : `, plus the port number, because the main port is ${claimant.mainPort}`
  const chosen = chosenNames(port, suffix, why, rules)
  if (chosen !== undefined) return chosen
  const compose = composeServiceOf(container)
  const origin =
    compose === undefined ? 'the image' : `the Compose project and service (${compose.words.join(' and ')})`
  if (!isApart) return [{ text: dnsLabel(name, suffix), rule: origin + why, isAdded: false, marks: { application } }]
  const text = dnsLabel(name, `-${shortHash(application)}${suffix}`)
  const rule = `another application already has the name ${name}; ${compose ? 'rename the project, or ' : ''}set ${rules.prefix}NAME on this container`
  return [{ text, rule, isAdded: false, marks: { application, takenName: name } }]
}

function namesByImage(
  { container, severalPorts, application }: Claimant,
  port: ServicePort,
  rules: NamingRules,
): ServiceName[] {
  const suffix = severalPorts && !port.metadata.ofPort.has('name') ? `-${port.containerPort}` : ''
  const why = suffix === '' ? '' : ', plus the port number, because the container has several ports'
  const byImage = { text: imageName(container.image) + suffix, rule: `the image${why}`, isAdded: false }
  return chosenNames(port, suffix, why, rules) ?? [{ ...byImage, marks: { application } }]
}

/** Undefined if no setting gives the port a name. */
function chosenNames(port: ServicePort, suffix: string, why: string, rules: NamingRules): ServiceName[] | undefined {
  const given = port.metadata.values.get('name')
  if (!given) return undefined
  const rule = `${rules.prefix}${ownName(port) ? `${port.containerPort}_` : ''}NAME${why}`
  const names = rules.severalNames ? splitList(given) : [given]
  return names.map((name) => ({ text: name + suffix, rule, isAdded: false, marks: {} }))
}

/** The same word twice in a row stands once: `gitea` of the project `gitea` is `gitea`. */
function joinedWords(words: readonly string[]): string {
  const parts = words.map((word) =>
    word
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .replace(/^-|-$/g, ''),
  )
  return parts.filter((part, at) => part !== '' && part !== parts[at - 1]).join('-') || shortHash(words.join('/'))
}

/** A name that is too long for DNS is cut, and stays different from others. */
function dnsLabel(name: string, suffix = ''): string {
  if (name.length + suffix.length <= labelLengthMax) return name + suffix
  const end = `-${shortHash(name)}${suffix}`
  return name.slice(0, labelLengthMax - end.length) + end
}

const shortHash = (text: string) => crc32(text).toString(16).padStart(8, '0').slice(0, 6)

/** `localhost:5000/team/api:1.2` gives `api`; an image without a name gives its short id. */
function imageName(image: string): string {
  if (image.startsWith('sha256:')) return image.slice('sha256:'.length).slice(0, 12)
  return (image.split('@')[0] as string).split('/').at(-1)?.split(':')[0] as string
}

/** The image without registry and tag, so that hosts with mirrors or other versions agree. Compose 1 builds `blog_web`, later ones `blog-web`. */
export function repositoryOf({ image }: Pick<Container, 'image'>): string {
  const folders = image.split('@')[0]?.split('/').slice(0, -1) ?? []
  const owner = folders.at(-1) ?? ''
  const hasOwner = owner !== '' && !/[.:]|^(library|localhost)$/.test(owner)
  return `${hasOwner ? `${owner}/` : ''}${imageName(image)}`.replaceAll('_', '-')
}
