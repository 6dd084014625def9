/** Validates a starter's sample and another agent's reply, and drops unknown fields. All functions throw BadRequest. */
import {
  type ContainerUsage,
  type HostResources,
  historyMinutes,
  type Reading,
  type ResourceSample,
  sampleLimits,
  type Usage,
  type UsageHistory,
} from '../../api/resources.ts'
import { BadRequest } from '../../errors.ts'
import { excerpt, type Fields } from '../../store/command-validation.ts'

export const parseSample = (body: unknown): ResourceSample => hostOf(record(body, 'the sample'), containerOf)

export function parseHostResources(body: unknown): HostResources {
  const fields = record(body, 'the reply')
  return {
    ...hostOf(fields, (each) => ({ ...containerOf(each), History: historyOf(each) })),
    History: historyOf(fields),
  }
}

function hostOf<Container>(
  fields: Fields,
  parseContainer: (fields: Fields) => Container,
): Omit<ResourceSample, 'Containers'> & { Containers: Container[] } {
  const rows = (name: string, max: number): Fields[] =>
    list(fields[name], name, max).map((each) => record(each, `each of ${name}`))
  return {
    ...usageOf(fields),
    Cores: amount(fields.Cores, 'Cores'),
    MemoryTotal: amount(fields.MemoryTotal, 'MemoryTotal'),
    Disks: rows('Disks', sampleLimits.disks).map(({ Path, Size, Free }) => ({
      Path: text(Path, 'Path'),
      Size: amount(Size, 'Size'),
      Free: amount(Free, 'Free'),
    })),
    Containers: rows('Containers', sampleLimits.containers).map(parseContainer),
    Volumes: rows('Volumes', sampleLimits.volumes).map(({ Name, Size }) => ({
      Name: text(Name, 'Name'),
      Size: reading(Size, 'Size'),
    })),
  }
}

function containerOf(fields: Fields): ContainerUsage {
  const { Running } = fields
  const Name = text(fields.Name, 'Name')
  // Pages put the name into commands, where it must not look like an option.
  if (!/^\w[\w.-]*$/.test(Name)) reject('Name', 'the name of a Docker container', Name)
  return {
    Name,
    Project: text(fields.Project, 'Project'),
    Service: text(fields.Service, 'Service'),
    Running: typeof Running === 'boolean' ? Running : reject('Running', 'true or false', Running),
    ...usageOf(fields),
    MemoryLimit: reading(fields.MemoryLimit, 'MemoryLimit'),
    Volumes: list(fields.Volumes, 'Volumes', sampleLimits.containerVolumes).map((each) => text(each, 'a volume')),
  }
}

function usageOf({ CPU, Memory, Disk }: Fields): Usage {
  return { CPU: reading(CPU, 'CPU'), Memory: reading(Memory, 'Memory'), Disk: reading(Disk, 'Disk') }
}

function historyOf({ History }: Fields): UsageHistory {
  const series = (kind: string): Reading[] =>
    list(record(History, 'History')[kind], kind, historyMinutes).map((each) => reading(each, kind))
  return { CPU: series('CPU'), Memory: series('Memory'), Disk: series('Disk') }
}

const record = (value: unknown, what: string): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : reject(what, 'an object', value)

const list = (value: unknown, what: string, max: number): unknown[] =>
  Array.isArray(value) && value.length <= max ? value : reject(what, `a list of at most ${max} items`, value)

const text = (value: unknown, what: string): string =>
  typeof value === 'string' && value.length <= sampleLimits.text
    ? value.toWellFormed()
    : reject(what, `a string of at most ${sampleLimits.text} characters`, value)

const amount = (value: unknown, what: string): number =>
  typeof value === 'number' && value >= 0 && Number.isFinite(value) ? value : reject(what, 'a number from 0', value)

const reading = (value: unknown, what: string): Reading => (value === null ? null : amount(value, what))

function reject(what: string, expected: string, value: unknown): never {
  throw new BadRequest(
    `expected ${what} to be ${expected}, received ${excerpt(value)}; see docs/reference/resources.md`,
  )
}
