/** A host for `configure`, with files by path and addresses; and configurations made on it. */
import type { HostAddress } from '../src/config/addresses/host-addresses.ts'
import type { AgentConfig } from '../src/config/agent-config.ts'
import { configure } from '../src/config/configure.ts'
import type { HostSystem } from '../src/config/host-system.ts'
import { assert } from '../src/errors.ts'

export function fakeHost(files: Record<string, string | Uint8Array> = {}, addresses = ['10.0.77.22']): HostSystem {
  return {
    hostname: () => 'host1',
    home: () => '/home/me',
    readFile: (path) => {
      const text = files[path]
      if (text === undefined) throw new Error(`ENOENT: no such file or directory, open '${path}'`)
      return Buffer.from(text)
    },
    readFolder: (path) => {
      const inside = Object.keys(files).filter((name) => name.startsWith(`${path}/`))
      if (inside.length === 0) throw new Error(`ENOENT: no such file or directory, scandir '${path}'`)
      return [...new Set(inside.map((name) => name.slice(path.length + 1).replace(/\/.*/s, '')))]
    },
    isFolder: (path) => Object.keys(files).some((name) => name.startsWith(`${path}/`)),
    addresses: () => hostAddresses(addresses.map((address, at) => [`eth${at}`, address])),
  }
}

/** With loopback, as every host has it; prefixes are as usual, and none has the default route. */
export function hostAddresses(addresses: readonly [name: string, address: string][]): HostAddress[] {
  return [['lo', '127.0.0.1'] as const, ...addresses].map(([name, text]) => {
    const [address = '', bits] = text.split('/')
    return {
      interface: name,
      address,
      bits: Number(bits ?? (name === 'lo' ? 8 : address.includes(':') ? 64 : 24)),
      flags: name === 'lo' ? ['up', 'loopback'] : ['up', 'broadcast', 'multicast'],
      isDefault: false,
    }
  })
}

/** Words are separated by single spaces, or given one by one. */
export function config(words: string | string[], at = fakeHost(), asConsul = false): AgentConfig {
  const configured = configure(typeof words === 'string' ? words.split(' ') : words, at, asConsul)
  assert('config' in configured, JSON.stringify(configured))
  return configured.config
}

export function errors(words: string | string[], at = fakeHost()): string[] {
  const configured = configure(typeof words === 'string' ? words.split(' ') : words, at, false)
  assert('errors' in configured, `${words}: expected mistakes, received a configuration`)
  return configured.errors
}
