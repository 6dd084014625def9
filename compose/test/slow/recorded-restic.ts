/** The real restic for recorded repositories, without any network. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { type Repository, type Restic, ResticProgram } from 'rollcall-recovery/restic/restic'

/** Runs restic on the directory that stands for each repository. */
export function resticOnDirectories(directoryOf: (repository: Repository) => string): Restic {
  return new Proxy(new ResticProgram(), {
    get:
      (program, operation: keyof Restic) =>
      (repository: Repository, ...args: unknown[]) =>
        Reflect.apply(program[operation], program, [{ ...repository, url: directoryOf(repository) }, ...args]),
  })
}

/** Puts restic on the PATH while the tests of a suite run. */
export function useRealRestic(): void {
  const { PATH } = process.env
  before(function () {
    this.timeout(600_000)
    const script = join(import.meta.dirname, '../../../scripts/tools/peer-restic.sh')
    process.env.PATH = `${execFileSync(script, { encoding: 'utf8' }).trim()}:${PATH}`
  })
  after(() => {
    process.env.PATH = PATH
  })
}
