/** `docker rollcall compose -p CLONE down`. Compose would remove what its file names, which can be the volumes of production. */

import { removeClone } from '../../operations/clones/clone-removal.ts'
import { beginCloning } from '../../operations/clones/clones.ts'
import type { Resources } from '../../resources/resources.ts'
import { type ComposeArguments, isSet } from '../commands/compose-arguments.ts'

/** @returns false, without any change, unless the command concerns a whole isolated clone */
export async function downClone(
  resources: Resources,
  name: string | undefined,
  parsed: ComposeArguments,
): Promise<boolean> {
  if (!name || parsed.operands.length > 0 || !(await resources.records.project(name)).clone?.isIsolated) return false
  const deployment = await beginCloning(resources, name)
  try {
    const { clone } = deployment.state.record
    if (!clone?.isIsolated) return false
    const keepsData = !isSet(parsed, 'volumes') && !isSet(parsed, 'v') && clone.at !== undefined
    await removeClone(resources, deployment, { keepsData })
    resources.log(
      keepsData ? `The clone ${name} keeps its data. To delete the data, add -v.` : `Deleted the clone ${name}.`,
    )
    return true
  } finally {
    await deployment.release()
  }
}
