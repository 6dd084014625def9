import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type HostName, root } from './hosts.ts'

/** The packets on a host's cable. They go to a file: a pipe would fill up, and packets be lost, while a test waits for a command. */
export class PacketCapture {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rollcall-capture-'))
  readonly #file = join(this.#folder, 'packets')
  #process: ChildProcess | undefined

  /** @param set the name of the hosts */
  static async start(set: string, host: HostName, ports: readonly number[]): Promise<PacketCapture> {
    const capture = new PacketCapture()
    const words = ['netns', 'exec', `${set}-switch`, 'python3', join(root, 'test/docker/frame-capture.py')]
    const file = openSync(capture.#file, 'w')
    capture.#process = spawn('ip', [...words, host, ...ports.map(String)], { stdio: ['ignore', file, 'pipe'] })
    closeSync(file)
    await once(capture.#process.stderr as NodeJS.ReadableStream, 'data')
    return capture
  }

  text(): string {
    return readFileSync(this.#file, 'latin1')
  }

  stop(): void {
    this.#process?.kill()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
