/** The test container, with a stand-in for Docker that runs the container's program in a shell of this machine. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkContainersStart } from 'rollcall-installer/remote/build-host'
import { Machine } from 'rollcall-installer/remote/machine'
import { assertMentions } from '../../../../../../test/mentions.ts'

describe("the check of a host's containers", () => {
  const { PATH } = process.env
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-container-check-'))
    process.env.PATH = `${folder}:${PATH}`
  })
  afterEach(() => {
    process.env.PATH = PATH
    rmSync(folder, { recursive: true })
  })

  /** @param prelude runs in the container's shell before the program */
  function check(prelude: string): Promise<void> {
    const docker = `#!/bin/sh
case $1 in
  create) for program; do :; done; printf '%s\\n' '${prelude}' "$program" >${folder}/program; echo ${'a'.repeat(64)} ;;
  start) sh ${folder}/program >/dev/null 2>&1 ;;
esac`
    writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 })
    return checkContainersStart(new Machine(''), 'image')
  }

  it('passes if a container can signal its own processes', () => assert.doesNotReject(check('')))

  it('names the version of Docker that helps if the signal is denied', () =>
    assert.rejects(check('sleep() { :; }; kill() { return 1; }'), ({ message }: Error) => {
      assertMentions(message, 'signal', '29.10.1')
      return true
    }))
})
