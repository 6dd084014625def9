import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { direct, down, lan, TunnelReader, workingPaths } from '../../../test/web/tunnel-cluster.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { reportedProblems } from './reported-problems.ts'

describe('problems of paths', () => {
  let reader: TunnelReader
  beforeEach(() => {
    reader = new TunnelReader()
  })
  const problemIds = async () => (await reader.open('')).problemIds
  const notified = () => reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options)

  it('do not include a relay between two homes', async () => {
    assert.deepEqual(await problemIds(), [])
  })

  it('are one problem for all hosts behind a public address, and one notification for each host', async () => {
    reader.setPaths('vps', { golden: direct('203.0.113.21'), mini: down('203.0.113.22'), pi: direct('203.0.113.22') })
    reader.lose(['mini', 'pi'])
    assert.deepEqual(await problemIds(), ['silent-site/203.0.113.22'])
    matchSnapshot((await reader.open('')).lead)
    assert.deepEqual(
      notified().cluster.map(({ id }) => id),
      ['silent/hosts/mini', 'silent/hosts/pi'],
    )
    for (const { detail } of notified().cluster) assertMentions(detail, '203.0.113.22')
  })

  it('do not blame an internet connection over which another host still responds', async () => {
    reader.setPaths('vps', { golden: direct('203.0.113.21'), mini: down('203.0.113.21'), pi: down('203.0.113.21') })
    reader.lose(['mini', 'pi'])
    assert.deepEqual(await problemIds(), ['silent/hosts/mini', 'silent/hosts/pi'])
  })

  it('do not combine hosts whose last address is unknown', async () => {
    reader.setPaths('vps', { golden: direct('203.0.113.21'), mini: down(), pi: down() })
    reader.lose(['mini', 'pi'])
    assert.deepEqual(await problemIds(), ['silent/hosts/mini', 'silent/hosts/pi'])
  })

  it('never advise a ping to a tunnel address', async () => {
    reader.lose(['pi'])
    matchSnapshot((await reader.open('')).lead)
    assert.doesNotMatch(await reader.read('hosts/pi'), /\bping /)
    reader.lose(['vps'])
    assertMentions(await reader.read('hosts/vps'), 'ping 198.51.100.7', 4500)
  })

  it('name the endpoint that a host behind NAT has lost, from the paths that only its agent knows', async () => {
    reader.lose(['vps', 'pi'])
    assert.deepEqual(await problemIds(), ['leader', 'silent/hosts/pi', 'silent/hosts/vps'])
    reader.setOwnPaths({ vps: down('198.51.100.7'), mini: lan('192.168.1.11'), pi: down() })
    assert.deepEqual(await problemIds(), ['leader'])
    matchSnapshot((await reader.open('')).lead)
  })

  it('name hosts that share a LAN but use a relay, until the hosts stop reporting that', async () => {
    reader.setPaths('mini', { ...workingPaths.mini, golden: { kind: 'relay', relay: 'vps', isOnLan: true } })
    assert.deepEqual(await problemIds(), ['lan-relayed'])
    matchSnapshot((await reader.open('')).lead)
    reader.lose(['mini'])
    assert.deepEqual(await problemIds(), ['silent/hosts/mini'])
  })
})
