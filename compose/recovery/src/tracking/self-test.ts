/** Proves on one file system that the events name every way to write. Has no timeout, because a slow disk proves nothing. */
import { messageOf } from 'rollcall-core/model/errors'
import type { KernelWatch } from './kernel-watch.ts'
import { startPerlCalls } from './perl-calls.ts'
import { ScratchSpace } from './scratch-space.ts'
import { Suspects } from './suspects.ts'
import { Obstacle } from './tracked-disk.ts'
import { type Tools, type WayToWrite, waysToChangeAttributes, waysToWrite } from './ways-to-write.ts'

const attemptsMax = 5

/** @param watch a watch for this test alone @param scratchPath a directory that the test creates and removes @throws Obstacle */
export async function runSelfTest(watch: KernelWatch, scratchPath: string): Promise<void> {
  await using space = await ScratchSpace.create(scratchPath)
  using perl = startPerlCalls()
  const tools = { space, perl, watch }
  watch.filter = (inode) => space.inodes.has(inode)
  await prove(waysToWrite, tools, false)
  await prove(waysToChangeAttributes, tools, !watch.seesInodesOfAttributes)
}

/** Takes all ways at once, so that their flushes share the waits for the disk. */
async function prove(ways: Record<string, WayToWrite>, tools: Tools, acceptsLoss: boolean): Promise<void> {
  const { watch } = tools
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    watch.take()
    const prepared = await forEachWay(Object.entries(ways), (way) => way(tools))
    // A loss may have taken the marks of the prepared files.
    if (watch.take() === undefined && !acceptsLoss) continue
    watch.endedWrites = new Suspects()
    await forEachWay(prepared, ({ write }) => write())
    const suspects = watch.take()
    if (suspects === undefined && acceptsLoss) return
    if (suspects === undefined) continue
    const missed = prepared.find(([, { isSeen }]) => !isSeen(suspects))
    if (missed) throw new Obstacle(`the self-test has failed: the kernel does not report ${missed[0]}`)
    return
  }
  throw new Obstacle('the file system was too busy for the self-test')
}

/** Waits for all steps, also after a failure, so that no step outlasts the scratch space. */
async function forEachWay<T, R>(ways: [string, T][], step: (way: T) => Promise<R>): Promise<[string, R][]> {
  const results = await Promise.allSettled(ways.map(([, way]) => step(way)))
  return ways.map(([name], index) => {
    const result = results[index] as PromiseSettledResult<R>
    if (result.status === 'fulfilled') return [name, result.value]
    throw new Obstacle(`the self-test could not try ${name} (${messageOf(result.reason)})`)
  })
}
