/** Interrupts the commands of a clone at each request that changes something. `CloneUser` follows the messages, and checks each result. */
import assert from 'node:assert/strict'
import { byEffort } from '../../test/effort.ts'
import { BenchDriver } from './histories/bench-driver.ts'
import { checkServices, checkStamps } from './histories/clone-rules.ts'
import { type CloneOutcome, CloneUser } from './histories/clone-user.ts'
import type { Fault } from './histories/cluster-probe.ts'
import type { Container } from './histories/driver.ts'
import { backedUp, backUp } from './histories/steps.ts'
import { up } from './histories/user.ts'

const name = 'copy1'

describe('a fault at any request', function () {
  this.timeout(300_000)
  let user: CloneUser
  let at: string[]
  let saved: Container[]

  beforeEach(async () => {
    user = new CloneUser(new BenchDriver(false), 1)
    user.file = {
      db: { backup: '1h', volumes: ['v1:/rows', './d2:/uploads', './settings:/settings:ro'] },
      web: { image: 'app:2', dependencies: ['db'] },
    }
    await user.achieve(up)
    await backUp(user)
    saved = backedUp(user)
    at = ['--at', (await user.backups())[0]!.time]
    user.write()
  })
  afterEach(() => user.driver.close())

  function check(clone: Container[]): void {
    checkServices(user.model.present.containers, clone)
    checkStamps(saved, clone)
  }

  const scenarios: Record<string, (fault: Fault) => Promise<CloneOutcome>> = {
    async clone(fault) {
      const outcome = await user.makeClone(name, at, check, fault)
      await user.deleteClone(name)
      return outcome
    },
    async 'clone --replace'(fault) {
      if (!user.clones.has(name)) await user.makeClone(name, at, check)
      return user.replaceData(name, at, check, fault)
    },
    async 'down -v'(fault) {
      await user.makeClone(name, at, check)
      await user.replaceData(name, at, check)
      return user.deleteClone(name, fault)
    },
  }

  for (const [command, scenario] of Object.entries(scenarios))
    for (const kind of ['killed', 'refused', 'lost'] as const)
      it(`of "${command}" leaves production as it is, and nothing behind (${kind})`, async () => {
        const stride = byEffort(kind === 'killed' ? 3 : 7, 1)
        // The first clone on a host creates the directories that all projects share.
        for (const host of user.hosts) {
          await user.makeClone(name, [...at, '--host', host], check)
          await user.deleteClone(name)
        }
        const titles = async (): Promise<string[]> => [...(await user.driver.probe.inventory()).keys()].sort()
        const before = await titles()
        try {
          for (let position = 1; ; position += stride) {
            user.log.length = 0
            if ((await scenario({ kind, position })).failedRequest === undefined) break
          }
          if (user.clones.has(name)) await user.deleteClone(name)
        } catch (cause) {
          throw new Error([(cause as Error).message, ...user.log].join('\n'), { cause })
        }
        assert.ok(user.counts['interrupted commands of clones'])
        assert.deepEqual(await titles(), before)
      })
})
