/** An open agent that `registry secure` protects: the lines that the manual parses, join tokens and gossip keys. */
import { generateKeyPairSync } from 'node:crypto'
import { tunnelHost } from '../../registry/test/store/network-samples.ts'
import { command, type Json, request, type Scenario } from './scenario.ts'
import { shapeOf } from './stable-values.ts'

/** What `sed -n 's/^Management token.*: //p'` prints. */
const managementToken = (output: string): string => /^Management token.*: (.*)$/m.exec(output)?.[1] ?? ''
/** What `awk '/\[/ { print $1; exit }'` prints. */
const firstKey = (output: string): string => /^\s*(\S+).*\[/m.exec(output)?.[1] ?? ''

const newKey = 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s='
const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const newHost = { Node: 'host3', PublicKey: publicKey.export({ type: 'spki', format: 'pem' }), Addresses: ['10.0.0.3'] }
const stage = {
  pick: ({ Authority, ...rest }: Json) => ({
    ...rest,
    Authority: shapeOf(Authority),
    ClientsWithoutToken: shapeOf(rest.ClientsWithoutToken),
  }),
}

export const secureScenario: Scenario = {
  flags: [],
  steps: [
    command('secure', { define: { token: managementToken }, pick: managementToken }),
    request('GET /v1/acl/token/self', { pick: ({ Policies }) => Policies }),
    request('PUT /v1/rollcall/security', { body: { Target: 4 }, pick: ({ Stage, Target }) => ({ Stage, Target }) }),
    request('PUT /v1/rollcall/security', { when: 'no such stage', body: { Target: 9 } }),
    command('secure -require-tokens'),
    request('GET /v1/rollcall/security', stage),
    command('kv put color blue', { token: '' }),
    command('keyring -list', { define: { key: firstKey }, pick: firstKey }),
    command(`keyring -install ${newKey}`),
    command(`keyring -use ${newKey}`),
    command(`keyring -remove ${newKey}`),
    command('keyring -remove $key'),
    command('keyring -list -format=json'),
    command('secure join-token -token-only', {
      define: { join: (output) => output.trim() },
      pick: (output) => /^\S+\n$/.test(output),
    }),
    command('secure join -data-dir=host2 -node=host2 $address $join', { token: '' }),
    command('secure join -data-dir=host4 -node=host4 $address $join', { token: '' }),
    request('PUT /v1/rollcall/security/join-token', {
      body: { Role: 'client', Uses: 2, TTL: '5m' },
      define: { client: ({ Token }) => Token, secret: ({ Token }) => Token.split('.')[1] },
    }),
    request('POST /v1/rollcall/security/join', { body: { Secret: 'wrong', ...newHost }, token: '' }),
    request('POST /v1/rollcall/security/join', {
      when: 'a valid secret',
      body: { Secret: '$secret', ...newHost },
      token: '',
      pick: shapeOf,
    }),
    request('PUT /v1/rollcall/network/host/host1', { body: tunnelHost(1, { Endpoint: '192.0.2.7:51820' }) }),
    request('POST /v1/rollcall/security/join-tunnel', {
      body: { Secret: '$secret', ...newHost, Node: 'nas', Tunnel: tunnelHost(2) },
      token: '',
      pick: shapeOf,
    }),
    command('secure init -data-dir=first -node=first', { pick: managementToken }),
  ],
}
