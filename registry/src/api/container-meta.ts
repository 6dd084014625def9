/** The conventions that registrators and agents share: keys of Meta, and the check through which Docker's view reaches the catalog. */
import type { CheckId, CheckResult, ServiceId } from '../model.ts'

/**
 * How a cluster names the services of containers. `image`: as gliderlabs/registrator does. `project`: after project and
 * service of Compose. `both`: the transition, during which both names answer.
 */
export const namingSchemes = ['image', 'both', 'project'] as const
export type NamingScheme = (typeof namingSchemes)[number]
export const isNamingScheme = (value: unknown): value is NamingScheme => namingSchemes.some((each) => each === value)

/** Keys of Meta that registrators write. They are in data directories and snapshots: never rename them. */
export const containerMarks = {
  container: 'registrator-container',
  image: 'registrator-image',
  /** Tells apart applications with a default name: `nginx port 80 of blog/web`, without Compose `nginx port 80`. */
  application: 'registrator-application',
  /** The name that this instance would have, if another application did not have it. */
  takenName: 'registrator-taken-name',
  /** The replacement of a name that ends with the scheme `project`; '' for none. */
  newName: 'registrator-new-name',
  /** Keys of Meta that come from variables of the container, separated by commas. */
  variables: 'registrator-variables',
  /** A name of this container's project that Docker also gives to a container of another project, in the private network. */
  sharedAlias: 'registrator-shared-alias',
} as const

/** The value of a mark, if the service has it. */
export const markOf = (
  { meta }: { meta: Readonly<Record<string, string>> | null },
  mark: keyof typeof containerMarks,
): string | undefined => meta?.[containerMarks[mark]]

/** The TTL check named "Docker". Registrators of every build set it to what Docker says, or remove it. */
export const dockerCheckId = (service: ServiceId): CheckId => `service:${service}:docker`
/** The TTL of the check "Docker", ten years: its status has to hold without heartbeats while the registrator is away. */
export const dockerCheckHours = 87_600

/** The check that a TCP port gets where the cluster has default checks, and the container has none. */
export const defaultCheckId = (service: ServiceId): CheckId => `service:${service}:port`
/** The default check's output until the port has answered once. It passes meanwhile, and vouches for nothing. */
export const notAnsweredYetOutput = 'The port has not answered yet; this check counts once it has'

/** The output of the check "Docker" between a container's stop signal and its end. Registrators of every build write it. */
export const drainingOutput = 'The container is being stopped'
/** The output of "Docker" until the container's HEALTHCHECK has a first result. Registrators of every build write it. */
export const startingOutput = "Docker's HEALTHCHECK has not passed yet"
/** The cause of the event when a container's HEALTHCHECK passes for the first time. */
export const startedCause = "Docker's HEALTHCHECK has passed for the first time"
/**
 * How a takeover announces that a container has passed its HEALTHCHECK before Docker has run that check: it creates an exec with this
 * command, and never starts it. The arguments are the container's `StartedAt`, and the milliseconds for which the result holds.
 */
export const earlyPassCommand = 'rollcall-health-check-passed'
/** The output of "Docker" while the container may have another address or port than the registration says. */
export const unconfirmedOutput = 'The registrator has not seen this container since Docker or its host stopped'

/**
 * Kinds of notices about containers. Their subject is the container's name, but for `token`. Facts of
 * the first two: `id`, `startedAt`, `exitCode`, and `outOfMemory` if it was.
 */
export const containerNotices = {
  crash: 'container-crash',
  crashLoop: 'container-crash-loop',
  refusal: 'container-refusal',
  token: 'registrator-token',
} as const

type ContainerPhase = 'unanswered' | 'draining' | 'starting' | 'unconfirmed'
const phases = new Map<string, ContainerPhase>([
  [notAnsweredYetOutput, 'unanswered'],
  [drainingOutput, 'draining'],
  [startingOutput, 'starting'],
  [unconfirmedOutput, 'unconfirmed'],
])

/** The phase of a container that a check's output stands for, whatever the check's status; undefined for other outputs. */
export const containerPhase = ({ output = '' }: { output: string | undefined }): ContainerPhase | undefined =>
  phases.get(output)

export const isUnconfirmed = (check: Pick<CheckResult, 'status' | 'output'>): boolean =>
  check.status === 'critical' && containerPhase(check) === 'unconfirmed'

export const isStarting = (check: Pick<CheckResult, 'status' | 'output'>): boolean =>
  check.status === 'critical' && containerPhase(check) === 'starting'
