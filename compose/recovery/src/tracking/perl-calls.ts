/** Runs `perl/ways-to-write.pl`, which makes one call after the other and keeps its mappings until it ends. */
import { spawn } from 'node:child_process'
import fs from 'node:fs'
import type { FileHandle } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { perlSources } from 'rollcall-core/perl/sources'
import { Obstacle } from './tracked-disk.ts'

type Operation =
  | 'sendfile'
  | 'copy'
  | 'load'
  | 'store'
  | 'direct'
  | 'asynchronous'
  | 'fallocate'
  | 'setAttribute'
  | 'removeAttribute'
  | 'exchange'
  | 'flags'

export interface PerlCalls extends Disposable {
  /** @param args numbers, and paths without spaces */
  call(operation: Operation, ...args: (string | number)[]): Promise<number>
}

const callNumbers = {
  read: { x64: 0, arm64: 63 },
  mmap: { x64: 9, arm64: 222 },
  pwrite: { x64: 18, arm64: 68 },
  sendfile: { x64: 40, arm64: 71 },
  setxattr: { x64: 188, arm64: 5 },
  removexattr: { x64: 197, arm64: 14 },
  io_setup: { x64: 206, arm64: 0 },
  io_getevents: { x64: 208, arm64: 4 },
  io_submit: { x64: 209, arm64: 2 },
  fallocate: { x64: 285, arm64: 47 },
  renameat2: { x64: 316, arm64: 276 },
  copy_file_range: { x64: 326, arm64: 285 },
}

export function startPerlCalls(): PerlCalls {
  const { arch } = process
  if (arch !== 'x64' && arch !== 'arm64') throw new Obstacle(`tracking needs an x64 or arm64 processor, not ${arch}`)
  const numbers = Object.entries(callNumbers).flatMap(([name, number]) => [name, `${number[arch]}`])
  const args = ['-e', perlSources['ways-to-write.pl'] ?? '', 'O_DIRECT', `${fs.constants.O_DIRECT}`, ...numbers]
  const child = spawn('perl', args, { env: { ...process.env, LC_ALL: 'C' }, stdio: ['pipe', 'pipe', 'ignore'] })
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(`failed ${message}`))
    child.on('close', (status, signal) => resolve(`failed perl has ended with ${signal ?? `status ${status}`}`))
  })
  const pendingAnswers: ((line: string) => void)[] = []
  child.stdin.on('error', () => {})
  createInterface(child.stdout).on('line', (line) => pendingAnswers.shift()?.(line))
  return {
    async call(...words) {
      child.stdin.write(`${words.join(' ')}\n`)
      const answer = await Promise.race([new Promise<string>((resolve) => pendingAnswers.push(resolve)), ended])
      const result = answer.slice(answer.indexOf(' ') + 1)
      if (!answer.startsWith('done ')) throw new Error(result)
      return Number(result)
    },
    [Symbol.dispose]: () => void child.stdin.end(),
  }
}

/** A path that leads to the open file, whatever happens to the names of that file. */
export const pathOf = ({ fd }: FileHandle): string => `/proc/${process.pid}/fd/${fd}`
