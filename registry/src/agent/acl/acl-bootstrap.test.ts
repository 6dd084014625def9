import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SimulatedDisk } from '../../../test/sim/disk.ts'
import { managementPolicyId } from '../../acl/model.ts'
import { Random } from '../../io/random.ts'
import { type Command, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import { AclBootstrap } from './acl-bootstrap.ts'

function leader() {
  const store = new Store()
  let index = 4
  const apply = (command: Command) => store.apply(++index, encodeCommand(command))
  apply({ type: 'level.set', level: 4 })
  const disk = new SimulatedDisk(new Random(1)).open()
  const logged: string[] = []
  const io = { disk, log: (_level: string, _area: string, message: string) => logged.push(message) }
  const forward = { proposeOwn: async (command: Command) => ({ index: index + 1, result: apply(command) }) }
  const bootstrap = new AclBootstrap({ io, store, forward })
  const random = new Random(2)
  const token = () => ({
    accessor: random.uuid(),
    hash: random.uuid().replaceAll('-', '').repeat(2),
    secret: random.uuid(),
    description: '',
    policies: [managementPolicyId],
    roles: [],
    serviceIdentities: [],
    nodeIdentities: [],
    local: false,
    created: 0,
    expires: 0,
  })
  const permit = (text: string) => disk.write('acl-bootstrap-reset', 0, [Buffer.from(text)])
  return { store, disk, logged, bootstrap, token, permit }
}

describe('the bootstrap of access control', () => {
  it('happens once, however often it is asked for', async () => {
    const { bootstrap, token, store } = leader()
    const first = token()
    await bootstrap.make(first)
    await bootstrap.make(first)
    assert.equal(store.acl.tokens().length, 2)
    await assert.rejects(bootstrap.make(token()), {
      name: 'Refused',
      message: 'ACL bootstrap no longer allowed (reset index: 6)',
    })
  })

  it('happens again if a file has the number of the last time, and the file is gone then', async () => {
    const { bootstrap, token, store, disk, permit } = leader()
    const first = token()
    await bootstrap.make(first)
    await permit('7')
    await assert.rejects(bootstrap.make(token()), /Invalid bootstrap reset index \(specified 7, reset index: 6\)/)
    assert.notEqual(await disk.read('acl-bootstrap-reset'), undefined)
    await permit(' 6\r\n')
    await bootstrap.make(token())
    assert.equal(await disk.read('acl-bootstrap-reset'), undefined)
    assert.equal(store.acl.tokens().length, 3)
    assert.notEqual(store.acl.token(first.accessor), undefined)
  })

  it('a file without a number permits nothing, and what it says is not logged', async () => {
    const { bootstrap, token, logged, permit } = leader()
    await bootstrap.make(token())
    await permit('my-secret')
    await assert.rejects(bootstrap.make(token()), /no longer allowed/)
    matchSnapshot(logged.join())
    assert.doesNotMatch(logged.join(), /my-secret/)
  })
})
