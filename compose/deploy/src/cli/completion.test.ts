import assert from 'node:assert/strict'
import { completion } from './completion.ts'

describe("the plugin's shell completion", () => {
  const engines = { ROLLCALL_ENGINES: 'host1=unix:///nonexistent,host2=unix:///nonexistent,hostless=none' }
  for (const [line, expected] of [
    ['re', 'restore readmit :4'],
    ['backup ', 'now ls rm test password target :4'],
    ['backup rm --b', '--before :4'],
    ['backup target --identity ', ':0'],
    ['ui --no-open -', '--port --help :4'],
    ['protect --a', '--accept-data :4'],
    ['status --format ', 'json table :4'],
    ['restore --host=h', 'host1 host2 :4'],
    ['restore blog db --to ', ':16'],
    ['move -y blog db ', 'host1 host2 :4'],
    ['clone --p', '--publish :4'],
    ['host ', 'ls add remove replace reboot set-address upgrade :4'],
    ['host replace ', 'host1 host2 :4'],
    ['host add root@a root@b ', ':4'],
    ['host add --witness ', ':4'],
    ['init --t', '--token-file --tunnel --traefik-options :4'],
    ['drain host1 ', ':4'],
    ['constructor ', ':4'],
  ] as const)
    it(`completes "${line}"`, async () => {
      const output = await completion(line.split(' '), engines)
      assert.equal(output.replace(/(\t.*)?\n/g, ' '), expected)
    })

  it('offers no projects before connect', async () => {
    assert.equal(await completion(['status', ''], { DOCKER_CONFIG: '/nonexistent' }), ':4')
  })
})
