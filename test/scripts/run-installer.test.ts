/** Which Node runs the installer. Stand-ins report their version, and say so if they are chosen. */
import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { JoinStandIn } from './join-stand-in.ts'

describe("the installer's Node", () => {
  const host = new JoinStandIn()
  /** The real Node runs the check, but with another version. */
  function installNode(folder: string, version: string): void {
    mkdirSync(host.path(folder), { recursive: true })
    const preload = host.path(`${version}.cjs`)
    writeFileSync(preload, `Object.defineProperty(process.versions, 'node', { value: '${version}' })`)
    rmSync(host.path(`${folder}/node`), { force: true })
    host.program(
      `${folder}/node`,
      `#!/bin/sh\ncase $* in *main.ts*) exec echo "runs on ${version}" ;; esac\nexec ${process.execPath} -r ${preload} "$@"`,
    )
  }

  it("is the system's Node from version 26 on", () => {
    installNode('bin', '26.0.0')
    assert.equal(host.run().output, 'runs on 26.0.0\n')
  })

  it("is copied from the image if the system's Node and the earlier copy are too old", () => {
    installNode('bin', '24.21.0')
    installNode('scripts/.node', '22.18.0')
    installNode('image', '26.1.0')
    const answers = `"image inspect"*) echo sha256:1 ;; "run "*) tar -c -C ${host.path('image')} node ;;`
    assert.equal(host.run({ answers }).output, 'runs on 26.1.0\n')
  })
})
