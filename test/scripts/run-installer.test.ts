/** Which Node runs the installer. Stand-ins report their version, and say so if they are chosen. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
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

  it('comes from the release archive, and the former images keep their names until the installer has decided', () => {
    installNode('bin', '24.21.0')
    installNode('image', '26.1.0')
    writeFileSync(host.path('images.tar.gz'), '')
    const loaded = host.path('loaded')
    const answers = `"image ls"*) echo rollcall/registry sha256:old ;;
      "load "*) touch ${loaded} ;;
      "image inspect"*) [ -e ${loaded} ] && echo sha256:new || exit 1 ;;
      "tag "*) echo "$*" >>${loaded} ;;
      "run "*sha256:new*) tar -c -C ${host.path('image')} node ;;`
    try {
      assert.equal(host.run({ answers }).output.split('\n').at(-2), 'runs on 26.1.0')
      assert.equal(readFileSync(loaded, 'utf8'), 'tag sha256:old rollcall/registry\n')
    } finally {
      rmSync(host.path('images.tar.gz'))
    }
  })
})
