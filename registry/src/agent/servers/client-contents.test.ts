import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { member, performDuties, situation } from '../../../test/agent/leader-situation.ts'
import { node, preparedQuery, service, session } from '../../../test/store/samples.ts'
import { autopilotDefault, type ServiceDefinition } from '../../model.ts'
import { type Command, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import { clientContents } from './client-contents.ts'

const registered = (name: string) => node(name, { id: `id-${name}` })

/** As after the meeting of two clusters: the leader, host1, has written host2 of the other one into its catalog. */
function found(...commands: Command[]): string | undefined {
  const store = new Store()
  performDuties(store, situation([member('host1'), member('host2')]))
  for (const command of commands) {
    const result = store.apply(store.index + 1, encodeCommand(command))
    assert.ok('value' in result && result.value !== false, `${command.type}: ${JSON.stringify(result)}`)
  }
  return clientContents(store, 'Host1', autopilotDefault)
}

describe('the contents of a cluster that clients wrote', () => {
  it('are not what its leader writes, nor what its own agent registers', () => {
    const own = { node: registered('host1'), service: service('web'), checks: [] }
    assert.equal(found({ type: 'catalog.register', ...own }), undefined)
    const reported: Command = { type: 'kv.set', key: '_rollcall/notify/cluster', value: Buffer.from('{}'), flags: '0' }
    assert.equal(found(reported), undefined)
  })

  it('are keys, sessions, queries, settings, and registrations that no agent here would repeat', () => {
    const value = Buffer.from('x')
    const register = (name: string, changes?: Partial<ServiceDefinition>): Command => ({
      type: 'catalog.register',
      node: registered(name),
      ...(changes && { service: service('web', changes) }),
      checks: [],
    })
    const commands: Command[] = [
      { type: 'kv.set', key: 'a', value, flags: '0' },
      { type: 'session.create', session: session(1, { node: 'host1' }) },
      { type: 'query.set', query: preparedQuery('q'), create: true },
      { type: 'autopilot.set', configuration: { ...autopilotDefault, minQuorum: 3 } },
      register('outside'),
      register('host2', {}),
      register('host1', { enableTagOverride: true }),
      { type: 'replacement.add', id: 'r', part: 0, rows: [], pairs: [] },
    ]
    for (const command of commands) matchSnapshot(found(command))
  })
})
