/** The lock that lets one command at a time change a project. The lock expires if its holder dies or loses the registry. */

import { readlinkSync } from 'node:fs'
import { hostname, uptime } from 'node:os'
import { textOf } from 'registry/client'
import { Refusal } from 'rollcall-core/model/errors'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import { inRegistry } from 'rollcall-core/store/in-registry'
import * as z from 'zod/mini'
import type { Cluster } from '../engine/cluster.ts'
import { lockKey } from './records.ts'
import { userName } from './user-name.ts'

/** The registry ends a session between one and two TTLs after its last renewal. */
const sessionTtl = 30_000
const renewalInterval = 3000
const waitLimit = 120_000

const holderSchema = z.object({
  user: z.string(),
  machine: z.string(),
  /** Process IDs are comparable only where this text is equal. */
  processSpace: z.string(),
  pid: z.number(),
})

type Holder = z.infer<typeof holderSchema>

export interface ProjectLock {
  session: string
  /** Renews an overdue session. @throws Refusal if another command may hold the lock */
  confirm(): Promise<void>
  release(): Promise<void>
}

/** Waits for another command to finish. */
export function lockProject({ registry, log }: Cluster, project: string): Promise<ProjectLock> {
  return inRegistry(async () => {
    const session = await registry.session.create({
      Name: `docker rollcall: ${project}`,
      TTL: `${sessionTtl}ms`,
      LockDelay: '1ms',
      Behavior: 'delete',
      // The agent that created the session may fail while the command continues through another agent.
      NodeChecks: [],
    })
    let validUntil = Date.now() + sessionTtl
    const renew = async (): Promise<void> => {
      const sentAt = Date.now()
      validUntil = (await registry.session.renew(session)) ? sentAt + sessionTtl : 0
    }
    const timer = setInterval(() => renew().catch(() => {}), renewalInterval).unref()
    const release = (): Promise<void> => {
      clearInterval(timer)
      return registry.session.destroy(session).catch(() => {})
    }
    const confirm = async (): Promise<void> => {
      if (Date.now() >= validUntil) await inRegistry(renew)
      if (validUntil === 0) throw new Refusal(`the lock of project ${project} has expired. Run the command again.`)
    }
    try {
      await acquire({ registry, log }, project, session)
    } catch (error) {
      await release()
      throw error
    }
    return { session, confirm, release }
  })
}

async function acquire(
  { registry, log }: Pick<Cluster, 'registry' | 'log'>,
  project: string,
  session: string,
): Promise<void> {
  const key = lockKey(project)
  const self = thisProcess()
  const deadline = Date.now() + waitLimit
  let announced = ''
  while (!(await registry.kv.put(key, JSON.stringify({ format: storedFormat, ...self }), { acquire: session }))) {
    const { index, value: pair } = await registry.kv.get(key)
    const holder = holderIn(pair && textOf(pair))
    if (pair?.Session && holder.processSpace === self.processSpace && !isRunning(holder.pid ?? self.pid)) {
      await registry.session.destroy(pair.Session)
      continue
    }
    const message = `project ${project} is being changed by ${holder.user ?? 'a user'} on ${holder.machine ?? 'another machine'}`
    if (Date.now() > deadline) throw new Refusal(`${message}. Run the command again when that change has finished.`)
    if (pair?.Session && pair.Session !== announced) log(`Waiting: ${message}`)
    announced = pair?.Session ?? announced
    // Without a holder, the key is in its lock-delay.
    await registry.kv.get(key, { index, wait: pair?.Session ? 5000 : 100 })
  }
}

function thisProcess(): Holder {
  // Containers and namespaces can share a hostname without sharing process IDs.
  const namespace = process.platform === 'linux' ? readlinkSync('/proc/self/ns/pid') : ''
  const machine = hostname()
  const bootMinute = Math.round((Date.now() / 1000 - uptime()) / 60)
  return {
    user: userName(),
    machine,
    processSpace: `${machine} ${bootMinute} ${namespace}`,
    pid: process.pid,
  }
}

function holderIn(text: string | undefined): Partial<Holder> {
  try {
    return storedJson(text ?? '', holderSchema, 'the lock', '')
  } catch {
    return {}
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
