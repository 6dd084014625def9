/** Remembers the kernels on which tracking has missed a change. Another build of the kernel gets a new chance. */
import fs from 'node:fs'
import { release, version } from 'node:os'
import { recoveryDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import { flushPaths } from '../moves/renames.ts'
import { planWrite } from '../system/atomic-write.ts'

const fileName = 'distrusted-kernels.json'
const schema = z.object({ kernels: z.array(z.string()) })
const runningKernel = (): string => `${release()} ${version()}`

export const distrustClause = (): string => `tracking has missed a change on this kernel, Linux ${release()}`

/** A file that cannot be read may name this kernel. @returns a clause, or '' */
export function storedDistrust(directory: string): string {
  try {
    return kernelsIn(directory).includes(runningKernel()) ? distrustClause() : ''
  } catch {
    return `the file ${recoveryDirectory}/${fileName} cannot be read`
  }
}

export function storeDistrust(directory: string): void {
  const content = JSON.stringify({ kernels: [...kernelsIn(directory), runningKernel()], format: storedFormat })
  const disk = { mkdir: fs.mkdirSync, writeFile: fs.writeFileSync, rename: fs.renameSync, flush: flushPaths }
  const { temporary, steps } = planWrite(disk, directory, fileName, content)
  try {
    for (const step of steps) step()
  } finally {
    fs.rmSync(temporary, { force: true })
  }
}

function kernelsIn(directory: string): string[] {
  const file = `${directory}/${fileName}`
  if (!fs.existsSync(file)) return []
  return storedJson<{ kernels: string[] }>(fs.readFileSync(file, 'utf8'), schema, fileName, '').kernels
}
