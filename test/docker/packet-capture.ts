import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type HostName, root } from './hosts.ts'

/** Packets on the switch of the hosts. They go to a file: a pipe would fill up, and packets be lost, while a test waits for a command. */
export class PacketCapture {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rollcall-capture-'))
  readonly #file = join(this.#folder, 'packets')
  #process: ChildProcess | undefined

  /** Captures the packets of these ports on a host's cable. @param set the name of the hosts */
  static start(set: string, host: HostName, ports: readonly number[]): Promise<PacketCapture> {
    return PacketCapture.#start(set, ['ports', host, ...ports.map(String)])
  }

  /** Captures a line such as `host1 UDP 10.0.77.22:4000 > 10.210.2.3:53` for each packet from or to these address ranges. */
  static startForRanges(set: string, ranges: readonly string[]): Promise<PacketCapture> {
    return PacketCapture.#start(set, ['ranges', ...ranges])
  }

  static async #start(set: string, args: readonly string[]): Promise<PacketCapture> {
    const capture = new PacketCapture()
    const words = ['netns', 'exec', `${set}-switch`, 'python3', join(root, 'test/docker/frame-capture.py')]
    const file = openSync(capture.#file, 'w')
    capture.#process = spawn('ip', [...words, ...args], { stdio: ['ignore', file, 'pipe'] })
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
