/** The process of keepalived. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import type { EntryContext } from '../context.ts'

export class Keepalived {
  readonly #folder: string
  readonly #log: EntryContext['log']
  readonly #releaseAddress: () => Promise<void>
  #child: ChildProcess | undefined
  #config = ''

  /** @param folder for the configuration and the process IDs */
  constructor(folder: string, log: EntryContext['log'], releaseAddress: () => Promise<void>) {
    this.#folder = folder
    this.#log = log
    this.#releaseAddress = releaseAddress
  }

  get #isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Starts keepalived, also after a crash, or gives it another configuration. Call again until the configuration is in use. */
  async run(config: string): Promise<void> {
    if (this.#isRunning && config === this.#config) return
    const configFile = `${this.#folder}/keepalived.conf`
    const pidFiles = { '--pid': `${this.#folder}/keepalived.pid`, '--vrrp_pid': `${this.#folder}/vrrp.pid` }
    // keepalived ignores SIGHUP during its start, which takes seconds if no name server responds.
    if (this.#isRunning && !existsSync(pidFiles['--vrrp_pid'])) return
    await writeFile(configFile, config)
    this.#config = config
    if (this.#isRunning) return void this.#child?.kill('SIGHUP')
    await this.stop()
    for (const file of Object.values(pidFiles)) await rm(file, { force: true })
    const options = [
      '--dont-fork',
      '--log-console',
      '--no-syslog',
      '--vrrp',
      '--dont-respawn',
      '--use-file',
      configFile,
    ]
    this.#child = spawn('keepalived', [...options, ...Object.entries(pidFiles).flat()], {
      stdio: 'inherit',
      detached: true,
    })
    await once(this.#child, 'spawn')
  }

  /** A holder tells the other hosts, so the next host takes the address at once. */
  async stop(): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    this.#log('info', this.#isRunning ? 'stopping keepalived' : 'keepalived has exited')
    if (this.#isRunning && child.kill())
      await once(child, 'exit', { signal: AbortSignal.timeout(3_000) }).catch(() => {})
    try {
      // The process that speaks VRRP may outlive its parent.
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    } catch {}
    this.#child = undefined
    await this.#releaseAddress()
  }
}
