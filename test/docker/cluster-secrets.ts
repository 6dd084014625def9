/** Collects the real secrets of a cluster from its members, and searches the files of a host for them. */
import assert from 'node:assert/strict'
import { globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import type { HostName, Hosts } from './hosts.ts'

const agentFiles = 'data/volumes/*_registry-data/_data'
const recoveryFiles = 'disk/var/lib/rollcall-projects/.recovery'
const base64Key = /([\w+/]{22,43}={1,2})/g

/** The files are below the folder of a host. Each pattern captures a value that is long enough to be unique. */
const sources: [kind: string, files: string, pattern: RegExp][] = [
  ['token of a program', `${agentFiles}/{security/tokens/*,deploy-token,management-token}`, /(\S{16,})/g],
  // The first line of a key in PEM, also inside JSON.
  ['private key', `${agentFiles}/{raft,security}/**`, /PRIVATE KEY-----(?:\\+n|\n)([\w+/]{64})/g],
  ['gossip key', `${agentFiles}/serf/*.keyring`, base64Key],
  ['URL for alerts', `${agentFiles}/notify.json`, /(https?:[^"]{16,})/g],
  ['WireGuard key', 'data/volumes/*_network-data/_data/network/private-key', base64Key],
  ['key of Traefik', 'data/volumes/*_traefik-acme/_data/*', /"(?:PrivateKey|key)": *"[^"]{64}([^"]{64})/g],
  ['backup setting', `${recoveryFiles}/settings.json*`, /"\w*(?:password|key|secret)\w*":"([^"\\]{16,})"/gi],
  ['key for uploads', `${recoveryFiles}/upload-key*`, /(\S{16,})/g],
  ['key for heartbeats', `${recoveryFiles}/failovers/*`, /"key":"([^"]{16,})"/g],
]

/**
 * Call before the host leaves, because only that host has its own keys.
 * @param members the hosts whose secrets count. The first host must run an agent
 * @returns a function that lists each secret in the host's files, as `FILE: KIND`
 */
export function secretsOnHost(
  hosts: Hosts,
  host: HostName,
  { members, managementToken }: { members: readonly HostName[]; managementToken: string },
): () => string[] {
  const kinds = new Map<string, string>([[managementToken.trim(), 'management token']])
  for (const token of tokensOf(hosts, members[0] ?? host, managementToken.trim())) kinds.set(token, 'ACL token')
  for (const member of members)
    for (const [kind, files, pattern] of sources)
      for (const path of globSync(`${hosts.disk(member)}/${files}`))
        for (const [, value = ''] of textOf(path).matchAll(pattern)) kinds.set(value, kind)
  const search = (): string[] => searchFiles(hosts, host, kinds)
  // A search that finds nothing on a member would prove nothing later.
  const found = search().join('\n')
  for (const kind of ['ACL token', 'private key', 'gossip key'])
    assert.ok(found.includes(`: ${kind}`), `expected a ${kind} on ${host}, found only:\n${found}`)
  return search
}

/** A running agent may delete a file at any moment. */
const textOf = (path: string): string =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, 'latin1') : ''

function tokensOf(hosts: Hosts, member: HostName, managementToken: string): string[] {
  const agent = '$(docker ps -q --filter label=com.docker.compose.service=registry)'
  const program = `fetch("http://127.0.0.1:8500/v1/acl/tokens", { headers: { "X-Consul-Token": process.argv[1] } })
    .then((response) => response.text()).then(console.log)`
  const tokens: { SecretID: string }[] = JSON.parse(
    hosts.type(member, `docker exec ${agent} node -e '${program}' ${managementToken}`),
  )
  return tokens.map(({ SecretID }) => SecretID).filter((secret) => secret.length >= 16)
}

function searchFiles(hosts: Hosts, host: HostName, kinds: ReadonlyMap<string, string>): string[] {
  const patterns = `${hosts.disk(host)}.secrets`
  writeFileSync(patterns, `${[...kinds.keys()].join('\n')}\n`, { mode: 0o600 })
  const folders = `"$(docker info --format '{{.DockerRootDir}}')" /var/lib/rollcall-* /opt/rollcall /usr/local/lib/docker /etc/docker`
  // The pipe hides grep's status, which is 2 if a file vanishes.
  const output = hosts.type(host, `LC_ALL=C grep -rsaoF -D skip -f ${patterns} ${folders} | sort -u`)
  rmSync(patterns)
  const matches = output.split('\n').flatMap((line) => {
    const secret = kinds.keys().find((each) => line.endsWith(`:${each}`))
    return secret ? `${line.slice(0, -secret.length)} ${kinds.get(secret)}` : []
  })
  return [...new Set(matches)]
}
