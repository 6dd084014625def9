import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { until } from '../../../../test/until.ts'
import { Keepalived } from './keepalived.ts'

/** Like keepalived, reads its configuration, and ignores SIGHUP until its start is complete. The test decides when that is. */
const program = `#!/bin/sh
cd "\${0%/*}"
trap '' HUP
cp keepalived.conf used
until [ -e may-start ]; do sleep 0.02; done
trap 'cp keepalived.conf used' HUP
touch vrrp.pid
while :; do sleep 0.02; done`

describe('the process of keepalived', () => {
  it('gets a peer that appears during a slow start', async () => {
    const folder = mkdtempSync(`${tmpdir()}/keepalived-`)
    const { PATH } = process.env
    writeFileSync(`${folder}/keepalived`, program, { mode: 0o755 })
    process.env.PATH = `${folder}:${PATH}`
    const keepalived = new Keepalived(
      folder,
      () => {},
      async () => {},
    )
    const used = () => existsSync(`${folder}/used`) && readFileSync(`${folder}/used`, 'utf8')
    try {
      await keepalived.run('alone')
      await until('keepalived has read its configuration', () => used() === 'alone')
      await keepalived.run('with a peer')
      writeFileSync(`${folder}/may-start`, '')
      await until('keepalived has the peer', () =>
        keepalived.run('with a peer').then(() => used() !== 'alone' && used()),
      )
      assert.equal(used(), 'with a peer')
    } finally {
      process.env.PATH = PATH
      await keepalived.stop()
      rmSync(folder, { recursive: true })
    }
  })
})
