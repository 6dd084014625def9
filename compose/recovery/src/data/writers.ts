/** Finds the containers that can write to some data. */

import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { RecoveryContext } from '../host/context.ts'
import type { Writers } from '../trees/direct-writes.ts'
import { type DataItem, usersOf } from './data-items.ts'

export function writersOf(context: RecoveryContext, items: readonly DataItem[]): Writers {
  const { root, engine } = context
  const find = async (): Promise<ContainerDetails[]> => {
    const users = await usersOf(context, await engine.containers.list({}), items, { writersOnly: true })
    const details = await Promise.all(users.map(({ Id }) => engine.containers.find(Id)))
    return details.filter((each) => each !== undefined)
  }
  return { root, find }
}
