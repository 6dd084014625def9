/** Removes a list of `EditedFiles` when its data has left this host, or when no plan marks that data as write-once. */
import { MountTable } from 'rollcall-core/files/mount-table'
import { deviceOf } from 'rollcall-core/model/data-places'
import { union } from 'rollcall-core/model/lists'
import { listedDataPaths, removeEditedFiles } from '../../data/edited-files.ts'
import type { RecoveryContext } from '../../host/context.ts'
import { untouchedPlaceOf } from '../../moves/survey.ts'

/** Fails without a change while a plan is damaged. */
export async function trimEditedFiles(context: RecoveryContext): Promise<void> {
  const { root, files } = context
  const listed = listedDataPaths(files)
  if (listed.length === 0) return
  const marked = await writeOncePathsOf(context)
  for (const path of listed)
    if (!marked.includes(path) || untouchedPlaceOf(root, path).isEmpty) removeEditedFiles(files, path)
}

/** Asks for no containers, because a deployment may be replacing them. */
async function writeOncePathsOf({ root, engine, files, failoverFiles }: RecoveryContext): Promise<string[]> {
  const jobs = files.projects().flatMap((project) => files.plan(project)?.jobs ?? [])
  const units = await Promise.all((await failoverFiles.units()).map((unit) => failoverFiles.plan(unit)))
  const modes = [...jobs, ...units].flatMap((plan) => Object.entries(plan?.dataModes ?? {}))
  const keys = union(modes.flatMap(([key, mode]) => (mode === 'write-once' ? key : [])))
  const pathOf = async (key: string): Promise<string | undefined> => {
    if (key.startsWith('/')) return key
    const volume = await engine.volumes.find(key)
    return volume && (deviceOf(volume) ?? volume.Mountpoint)
  }
  const table = new MountTable(root)
  return (await Promise.all(keys.map(pathOf))).flatMap((path) => (path ? table.resolve(path) : []))
}
