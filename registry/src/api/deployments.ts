/**
 * The history of a project: `docker rollcall` writes one key for each deployment, move and drain, and agents only read these keys.
 * The value is a `DeploymentShape` with `format: 1` and without `Project`. Any token that may deploy can write any value, so
 * `parseDeployment` trusts no field. Pure.
 */
import { parseRfc3339, rfc3339Time } from '../formats/go-time.ts'
import { shownText } from './secrets.ts'

export const historyPrefix = 'rollcall/deploy/history/'
export const projectRecordsPrefix = 'rollcall/deploy/projects/'
export const lockPrefix = 'rollcall/deploy/locks/'
export const historyFormat = 1
/** The number of entries that are kept for each project. */
export const historyLength = 50

const actions = ['deployment', 'move', 'drain', 'restore', 'failover'] as const
const results = ['running', 'succeeded', 'finished', 'failed', 'interrupted'] as const

export interface DeploymentShape {
  Project: string
  Action: (typeof actions)[number]
  /** `USER@MACHINE`, as the command reported it. */
  By: string
  /** RFC 3339, by the clock of the machine that ran the command. */
  StartedAt: string
  /** '' unless the command recorded its end. */
  EndedAt: string
  /** `finished`: the plugin did not run Compose itself, and does not know its exit status. */
  Result: (typeof results)[number]
  /** Why the command failed. */
  Reason: string
  Changes: ServiceChangeShape[]
}

export interface ServiceChangeShape {
  /** The name in the Compose file. */
  Service: string
  Before: ImagePlacementShape[]
  /** Empty if the command has not recorded its end. */
  After: ImagePlacementShape[]
  /** The containers that the command tried to create, and that are not in `After`. */
  Attempted: ImagePlacementShape[]
}

/** The containers of a service that have the same image. */
export interface ImagePlacementShape {
  /** '' if unknown. */
  Image: string
  /** The first twelve digits of the ID; '' if unknown. */
  ImageID: string
  /** The host of each container. */
  Hosts: string[]
}

export const imagesOf = ({ Before, After, Attempted }: ServiceChangeShape): ImagePlacementShape[] => [
  ...Before,
  ...After,
  ...Attempted,
]

export const hostsOfChange = (change: ServiceChangeShape): string[] => imagesOf(change).flatMap(({ Hosts }) => Hosts)

type Fields = Partial<Record<string, unknown>>

/** Undefined if the value is damaged or has a newer format. */
export function parseDeployment(project: string, value: string): DeploymentShape | undefined {
  const stored = storedFields(value)
  const Action = actions.find((each) => each === stored.Action)
  const Result = results.find((each) => each === stored.Result)
  const StartedAt = timeOf(stored.StartedAt)
  if (stored.format !== historyFormat || !Action || !Result || !StartedAt || !/^[a-z0-9][\w-]{0,199}$/.test(project))
    return undefined
  const Changes = listOf(stored.Changes, 200, (change) => {
    const { Service, Before, After, Attempted } = fieldsOf(change)
    return { Service: line(Service), Before: images(Before), After: images(After), Attempted: images(Attempted) }
  })
  const [By, EndedAt, Reason] = [line(stored.By), timeOf(stored.EndedAt), shownReason(stored.Reason)]
  return { Project: project, Action, By, StartedAt, EndedAt, Result, Reason, Changes }
}

/** The first line of a message, without passwords. Later lines can quote a container's log. */
export function shownReason(message: unknown): string {
  const [first = ''] = typeof message === 'string' ? message.trim().slice(0, 1000).split('\n', 1) : []
  return line(shownText(first), 400)
}

const images = (stored: unknown): ImagePlacementShape[] =>
  listOf(stored, 10, (each) => {
    const { Image, ImageID, Hosts } = fieldsOf(each)
    return { Image: line(Image), ImageID: line(ImageID, 12), Hosts: listOf(Hosts, 200, (host) => line(host)) }
  })

/** No fields if the text is not JSON. */
export function storedFields(text: string): Fields {
  try {
    return fieldsOf(JSON.parse(text))
  } catch {
    return {}
  }
}

export const fieldsOf = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {})

/** 0 unless the value is a time or a duration that a date can hold. */
export const millisOf = (value: unknown): number => (typeof value === 'number' && value > 0 && value < 8e12 ? value : 0)

export const listOf = <T>(value: unknown, max: number, parse: (item: unknown) => T): T[] =>
  Array.isArray(value) ? value.slice(0, max).map(parse) : []

/** Text without control characters and without marks that change the direction of writing. */
function line(value: unknown, max = 200): string {
  if (typeof value !== 'string') return ''
  const start = value.length > max ? `${value.slice(0, max - 1)}…` : value
  return start.replace(/[\p{Cc}\p{Cf}\p{Cs}\s]+/gu, ' ').trim()
}

function timeOf(value: unknown): string {
  const at = typeof value === 'string' && /^2\d{3}-.{0,40}$/.test(value) ? parseRfc3339(value) : undefined
  return at === undefined ? '' : rfc3339Time(at)
}
