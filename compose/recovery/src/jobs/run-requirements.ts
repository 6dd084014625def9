/**
 * What the runs of one job need on this host. The job's placeholder only sleeps, but no prune removes the images or the networks of a running
 * container. The placeholder mounts no data, because a move or a restore must be able to replace the data.
 */
import fs from 'node:fs'
import { isNeverData } from 'registry/data-paths'
import { createWithNetworks } from 'rollcall-core/engine/container-creation'
import { restoreTag } from 'rollcall-core/engine/placeholders'
import { MountTable } from 'rollcall-core/files/mount-table'
import { imagesOf } from 'rollcall-core/model/failover/start-requirements'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import { type JobPlan, jobPlaceholderOf } from 'rollcall-core/model/jobs/job-plan'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { jsonLabel } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import { copyPlaceholderProgram } from '../host/placeholder-program.ts'
import { pathBelow } from '../host/recovery-files.ts'
import { placeholderRequest, planLabel } from '../model/placeholder-request.ts'

/** JSON: the ID of each image that the placeholder holds, by the name in the plan. */
const imageIdsLabel = 'rollcall.deploy.image-ids'

export class RunRequirements {
  readonly #context: RecoveryContext
  readonly #plan: JobPlan

  constructor(context: RecoveryContext, plan: JobPlan) {
    this.#context = context
    this.#plan = plan
  }

  /** Starts the placeholder, unless an image or a network is missing. @returns the missing images and networks */
  async hold(): Promise<string[]> {
    const { engine, log } = this.#context
    await this.restoreTags()
    const { request } = this.#plan
    const missing: string[] = []
    const imageIds: Record<string, string> = {}
    for (const name of imagesOf(request)) {
      const image = await engine.find<{ Id: string }>(`/images/${name}/json`)
      if (image) imageIds[name] = image.Id
      else missing.push(`the image ${name.replace(/:[^:]*$/, '')}`)
    }
    for (const name of Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}))
      if (!/^(default|none)$/.test(name) && !(await engine.find(`/networks/${encodeURIComponent(name)}`)))
        missing.push(`the network ${name}`)
    if (missing.length === 0)
      await this.#startPlaceholder(imageIds).catch((error) =>
        log('warn', `cannot start ${jobPlaceholderOf(this.#plan)}: ${error.message}`),
      )
    return missing
  }

  /** Spares the placeholder of a newer plan. */
  async release(): Promise<void> {
    const { containers } = this.#context.engine
    const placeholder = await containers.find(jobPlaceholderOf(this.#plan))
    if (placeholder?.Config.Labels?.[planLabel] === this.#plan.id) await containers.discard(placeholder.Id)
  }

  async restoreTags(): Promise<void> {
    const { engine } = this.#context
    const placeholder = await engine.containers.find(jobPlaceholderOf(this.#plan))
    const schema = z.record(z.string(), z.string())
    const imageIds = jsonLabel<Record<string, string>>(placeholder?.Config.Labels ?? null, imageIdsLabel, schema) ?? {}
    for (const [name, id] of Object.entries(imageIds))
      if (imagesOf(this.#plan.request).includes(name)) await restoreTag(engine, name, id)
  }

  /** The volumes and paths for which Docker would create an empty replacement. */
  async missingMounts(): Promise<string[]> {
    const { engine, root } = this.#context
    const table = new MountTable(root)
    const isPerHost = this.#plan.request.Labels['rollcall.data'] === 'per-host'
    const missing: string[] = []
    for (const { type, source, read_only } of requestedMounts(this.#plan.request)) {
      if (type === 'volume' && source && !(await engine.volumes.find(source))) missing.push(`the volume ${source}`)
      const mustExist = read_only ? source.startsWith(`${projectsDirectory}/`) : !isPerHost && !isNeverData(source)
      if (type !== 'bind' || !mustExist || table.isOnNetwork(table.resolve(source))) continue
      if (!fs.existsSync(pathBelow(root, source))) missing.push(source)
    }
    return missing
  }

  async #startPlaceholder(imageIds: Record<string, string>): Promise<void> {
    const { engine, root } = this.#context
    const { id, request } = this.#plan
    const name = jobPlaceholderOf(this.#plan)
    const present = await engine.containers.find(name)
    if (present?.State.Running && present.Config.Labels?.[planLabel] === id) return
    const placeholder = placeholderRequest(request, id)
    placeholder.Labels[imageIdsLabel] = JSON.stringify(imageIds)
    placeholder.HostConfig.Mounts = (request.HostConfig.Mounts ?? []).filter(({ Type }) => Type === 'image')
    // A run needs the job's fixed addresses.
    const endpoints = placeholder.NetworkingConfig?.EndpointsConfig ?? {}
    for (const network of Object.keys(endpoints)) endpoints[network] = {}
    copyPlaceholderProgram(root)
    await engine.containers.discard(name)
    const { Id } = await createWithNetworks(engine, `/containers/create?name=${name}`, placeholder)
    await engine.containers.start(Id)
  }
}
