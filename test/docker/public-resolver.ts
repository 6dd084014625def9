/** A DNS server behind the switch of scripts/hosts.sh. It knows no name of ours, and says so. `server.example` has its own address. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { root } from './hosts.ts'

const program = `
  import { createSocket } from 'node:dgram'
  import { decode, encode } from 'dns-packet'
  const socket = createSocket('udp4')
  const own = process.argv[1]
  socket.on('message', (bytes, from) => {
    const { id, questions, questions: [{ name, type }] } = decode(bytes)
    const isKnown = name.toLowerCase() === 'server.example'
    if (process.argv[2] && name.endsWith('.consul')) console.log(new Date().toISOString(), name, from.address, from.port)
    const answers = isKnown && type === 'A' ? [{ name, type, ttl: 0, data: own }] : []
    socket.send(encode({ type: 'response', id, flags: isKnown ? 0x180 : 0x183, questions, answers }), from.port, from.address)
  })
  socket.bind(53, own, () => console.log('listening'))`

/**
 * @param set the name of the hosts
 * @param address by default the one that the hosts have as their resolver
 * @param onQuery gets a line for each query of our names, which a registry should have answered
 * @returns a process to kill
 */
export async function startPublicResolver(
  set: string,
  address = '10.0.77.1',
  onQuery?: (line: string) => void,
): Promise<ChildProcess> {
  execFileSync('ip', ['-n', `${set}-switch`, 'address', 'replace', `${address}/24`, 'dev', 'br0'])
  const words = ['netns', 'exec', `${set}-switch`, process.execPath, '--input-type=module', '-e', program, address]
  const resolver = spawn('ip', onQuery ? [...words, 'log'] : words, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] })
  await once(resolver.stdout, 'data')
  resolver.stdout.on('data', (line) => onQuery?.(`${line}`))
  return resolver
}
