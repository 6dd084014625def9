/** `ProjectBench` with an ordinary site, which has failover through `x-rollcall`. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { type MirrorMoment, MirrorRecords } from 'rollcall-recovery/host/mirror-records'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile } from './project-file.ts'

/** @param changes for single services */
export function site(changes: ProjectFile = {}): ProjectFile {
  const file: ProjectFile = {
    db: { image: 'db:1', volumes: ['rows:/rows'] },
    migrate: { exitStatus: 0, dependencies: ['db'], volumes: ['uploads:/uploads'] },
    web: { volumes: ['uploads:/uploads'], dependencies: ['migrate'] },
    worker: { volumes: ['uploads:/files'], dependencies: ['db'] },
    front: { image: 'front:1', dependencies: ['web'] },
  }
  for (const [name, change] of Object.entries(changes)) file[name] = { ...file[name], ...change }
  return file
}

export class UnitBench extends ProjectBench {
  override settings: unknown = { failover: true, 'takeover-after': '20s', backup: '2m' }
  /** The services in the order of their starts. */
  readonly starts: string[] = []
  override program: ProjectBench['program'] = (service) => void (service && this.starts.push(service))

  /** Ends with an armed standby, whose mirror and backup have `saved`, while the owner has `later`. */
  async protect(file = site()): Promise<void> {
    await this.apply(file)
    this.store('saved')
    await this.advance(60_000)
    await this.untilRoles('host1 host2 armed')
    await this.untilRound()
    this.store('later')
    this.starts.length = 0
  }

  /** The round that a takeover on this host would use. */
  momentOn(host: string): MirrorMoment | undefined {
    return new MirrorRecords(this.contextOf(host).files, 'shop').mirror.moment
  }

  /** Waits until the standby has a round that is newer than this call. */
  async untilRound(standby = 'host2'): Promise<void> {
    const start = this.time
    while ((this.momentOn(standby)?.at ?? 0) <= start) {
      assert.ok(this.time - start < 90_000, JSON.stringify(await this.ownership(dataUnit)))
      await this.pass(0.25)
    }
  }

  /** The directories of the host's mirror. */
  mirrorCopiesOn(host: string): string[] {
    return fs.globSync(`${this.contextOf(host).files.directory}/mirrors/.rollcall-*`)
  }

  store(content: string): void {
    this.writeFile('db', '/rows/file', content)
    this.writeFile('web', '/uploads/file', content)
  }

  /** The row, and the upload as the worker sees it. */
  get stored(): string {
    return `${this.readFile('db', '/rows/file')} ${this.readFile('worker', '/files/file')}`
  }

  /** The services of the running containers of a host. */
  runningOn(host: string): string {
    const running = this.engineOf(host).containers.filter(({ isRunning }) => isRunning)
    return running
      .flatMap(({ Labels }) => Labels['com.docker.compose.service'] || [])
      .sort()
      .join(' ')
  }

  async roles(unit = dataUnit): Promise<string> {
    const { owner, standby, isArmed, isStarting } = await this.ownership(unit)
    return `${owner} ${standby} ${isStarting ? 'starting' : isArmed ? 'armed' : 'unarmed'}`
  }

  /** @returns the seconds that have passed */
  async untilRoles(expected: string, unit = dataUnit): Promise<number> {
    for (let seconds = 0; ; seconds++) {
      if ((await this.roles(unit)) === expected) return seconds
      assert.ok(seconds < 90, `expected ${expected}: ${JSON.stringify(await this.ownership(unit))}`)
      await this.pass(1)
    }
  }
}
