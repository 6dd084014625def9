/** The valid records of projects and volumes. Names and IDs become parts of requests to Docker, so their characters are restricted. Pure. */
import { posix } from 'node:path'
import { projectLabel } from 'rollcall-core/model/labels'
import { hasDerivedPaths } from 'rollcall-core/model/moves/move-paths'
import type { MoveRecord } from 'rollcall-core/model/moves/move-record'
import * as z from 'zod/mini'

const text = z.string()
const texts = z.array(text)
const textMap = z.record(text, text)
const dockerName = text.check(z.regex(/^[a-zA-Z0-9][\w.-]*$/))
const containerId = text.check(z.regex(/^[0-9a-f]{64}$/))
const privateAddress = text.check(z.regex(/^10(\.\d+){3}$/))
const normalPath = text.check(z.refine((path) => posix.resolve('/', path) === path))

const service = z.object({
  replicas: z.record(text.check(z.regex(/^\d+$/)), text),
  // The plugin records a name before Docker has accepted it.
  volumes: texts,
  paths: z.record(text, texts),
  directory: z.optional(text),
  checkout: z.optional(text),
  formerCheckouts: z.optional(z.array(z.looseObject({ id: z.string(), directory: z.string() }))),
  ports: z.optional(texts),
  hasChanged: z.optional(z.literal(true)),
  isStopped: z.optional(z.literal(true)),
  isFinished: z.optional(z.literal(true)),
  defaultBackup: z.optional(text),
  defaultFailover: z.optional(z.boolean()),
  failoverSettings: z.optional(
    z.object({
      takeoverAfter: z.int(),
      lossMax: z.int(),
      mirrorInterval: z.optional(z.int()),
      isMember: z.boolean(),
      defaultBackup: z.optional(text),
    }),
  ),
  protectionLabels: z.optional(textMap),
  dataKeys: z.optional(texts),
  formerData: z.optional(
    z.array(z.object({ host: text, source: z.union([dockerName, normalPath]), target: z.optional(text) })),
  ),
  uncoveredData: z.optional(z.array(z.object({ reason: text, titles: texts, lines: z.optional(texts) }))),
})

const dataIdentity = z.object({ key: text, id: text.check(z.regex(/^[0-9a-f]*$/)), isNew: z.boolean() })

const assignment = z.object({
  service: text,
  dataHost: text,
  host: text,
  receiver: z.optional(z.object({ name: text, address: privateAddress })),
  epoch: z.int(),
  isNew: z.boolean(),
  revision: z.int(),
  hash: text,
  secretEpoch: z.optional(z.int()),
  mounts: z.optional(texts),
  modes: z.optional(texts),
  survey: z.optional(z.object({ data: z.record(text, dataIdentity), skipped: texts })),
})

const updateMark = z.object({
  revision: z.int(),
  at: z.number(),
  epoch: z.int(),
  positions: z.record(text, z.object({ epoch: z.int(), counter: z.optional(z.int()) })),
  isUnfinished: z.boolean(),
})

const mounts = z.array(z.object({ path: text, isData: z.boolean() }))

const failover = z.object({
  epoch: z.int(),
  owner: text,
  standby: text,
  hosts: z.record(text, privateAddress),
  hash: text,
  mounts,
  volumes: texts,
  paths: texts,
  members: z.optional(texts),
  preparedHosts: z.optional(texts),
  unsuitableHosts: z.optional(texts),
  binding: z.optional(text),
  ports: z.optional(z.array(z.object({ port: z.int(), protocol: text, address: text, container: text }))),
  outdatedCounter: z.optional(z.int()),
})

const restore = z.object({
  service: text,
  host: text,
  at: text,
  otherHosts: z.optional(texts),
  services: z.optional(texts),
  moments: z.optional(texts),
  revision: z.optional(z.int()),
  cloneOf: z.optional(dockerName),
  started: z.optional(texts),
  created: texts,
  stopped: z.record(containerId, z.object({ wasRunning: z.boolean() })),
})

const clone = z.object({
  source: dockerName,
  host: text,
  isIsolated: z.boolean(),
  at: z.optional(z.number()),
  isTest: z.optional(z.boolean()),
})

export const projectSchema = (project: string): z.ZodMiniType =>
  z.object({
    format: z.number(),
    services: z.record(text, service),
    adoptedDirectories: textMap,
    fileHosts: texts,
    containers: z.array(
      z.object({
        host: text,
        Id: containerId,
        Names: texts,
        Image: text,
        Created: z.number(),
        Labels: z.catchall(z.object({ [projectLabel]: z.literal(project) }), text),
      }),
    ),
    outdatedDirectories: z.optional(texts),
    outdatedContainers: z.optional(z.record(containerId, text)),
    move: z.optional(z.lazy(() => moveSchema(project))),
    restore: z.optional(restore),
    clone: z.optional(clone),
    dataModes: z.optional(textMap),
    backups: z.optional(z.record(text, assignment)),
    keepBackups: z.optional(z.number().check(z.positive())),
    testBackups: z.optional(z.object({ interval: z.number().check(z.positive()), since: z.number() })),
    backupEpoch: z.optional(z.int()),
    discardedBackups: z.optional(z.record(text, z.int())),
    updateMarks: z.optional(z.array(updateMark)),
    failovers: z.optional(z.record(text.check(z.regex(/^\w[\w.-]*$/)), failover)),
    scheduledJobs: z.optional(
      z.record(text.check(z.regex(/^[\w.-]+$/)), z.object({ hosts: texts, hash: text, mounts })),
    ),
    backupImages: z.optional(z.record(text, texts)),
    recoveryHosts: z.optional(textMap),
    copiedData: z.optional(
      z.array(
        z.object({
          host: text,
          id: text,
          until: z.number(),
          successor: z.object({ host: text, path: text, id: text }),
        }),
      ),
    ),
    replacedContainers: z.optional(z.record(containerId, text)),
  })

export const volumeSchema = (name: string): z.ZodMiniType =>
  z.object({
    format: z.number(),
    request: z.object({
      Name: z.literal(name),
      Driver: z.nullish(text),
      DriverOpts: z.nullish(textMap),
      Labels: z.nullish(textMap),
    }),
    hosts: z.record(text, z.enum(['planned', 'created'])),
    adoptedHosts: z.optional(texts),
    forgottenHosts: z.optional(texts),
    isPerHost: z.optional(z.boolean()),
  })

function moveSchema(project: string): z.ZodMiniType {
  const manifest = z.object({
    file: z.enum(['project', 'adopted'].map((tree) => `/var/lib/rollcall-projects/${project}/${tree}-manifest.json`)),
    path: text.check(z.refine((path) => !path.split('/').includes('..'))),
  })
  const item = z.object({
    title: text,
    from: normalPath,
    to: normalPath,
    isFile: z.boolean(),
    staging: normalPath,
    existing: normalPath,
    inner: z.array(z.object({ to: normalPath, isFile: z.boolean() })),
    oldCopy: z.optional(normalPath),
    volume: z.optional(dockerName),
    mode: z.optional(text),
    manifests: z.optional(z.object({ from: manifest, to: manifest })),
  })
  const container = z.object({
    id: containerId,
    name: dockerName,
    service: text,
    number: z.number(),
    wasRunning: z.boolean(),
    ports: z.array(z.number()),
  })
  return z
    .object({
      id: dockerName.check(z.refine((id) => /^(.*)-\d{8}T\d{6}$/.exec(id)?.[1] === project)),
      service: text,
      source: text,
      target: text,
      step: z.enum(['preparing', 'copying', 'publishing', 'starting', 'retiring', 'restoring', 'discarding']),
      containers: z.array(container),
      items: z.array(item),
      volumes: z.array(dockerName),
      paths: texts,
    })
    .check(({ value, issues }) => {
      const { id, source, target, items } = value as MoveRecord
      if (source === target) issues.push({ code: 'custom', path: ['target'], input: target })
      for (const [at, input] of items.entries())
        if (!hasDerivedPaths(input, id, at)) issues.push({ code: 'custom', path: ['items', at], input })
    })
}
