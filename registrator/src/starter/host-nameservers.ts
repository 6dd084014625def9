/**
 * Keeps a copy of the host's list of name servers for the registry. A mount of /etc/resolv.conf would not do: programs replace that file, or
 * the one that it links to, and a mount keeps the former one.
 */
import { readFileSync, readlinkSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { nameservers } from 'registry/resolv-conf'

interface HostNameserversOptions {
  /** The folder with the host's /etc and /run. */
  root: string
  /** The file that is written. */
  copy: string
  /** The address at which the registry answers. */
  own: string
  say: (message: string) => void
}

const resolvedStub = '127.0.0.53'
/** The servers that systemd-resolved asks. */
const resolvedUplinks = '/run/systemd/resolve/resolv.conf'
const linksMax = 8

export class HostNameservers {
  readonly #options: HostNameserversOptions
  #servers: readonly string[] = []
  #copied: string | undefined
  #said = ''

  constructor(options: HostNameserversOptions) {
    this.#options = options
  }

  has(address: string): boolean {
    return this.#servers.includes(address)
  }

  /** While the host has no name servers, as between two networks, the last ones stay. */
  update(): void {
    const { copy, say } = this.#options
    let news: string
    try {
      const servers = this.#current()
      if (servers.length === 0) throw new Error('/etc/resolv.conf lists no DNS servers other than the agent')
      this.#servers = servers
      const text = servers.map((address) => `nameserver ${address}\n`).join('')
      if (text !== this.#copied) {
        writeFileSync(`${copy}.new`, text)
        renameSync(`${copy}.new`, copy)
        this.#copied = text
      }
      news = `this host's DNS servers: ${servers.join(', ')}`
    } catch (error) {
      news = `cannot determine this host's DNS servers: ${(error as Error).message}`
    }
    if (news !== this.#said) say(news)
    this.#said = news
  }

  #current(): string[] {
    const { own } = this.#options
    const listed = nameservers(this.#read('/etc/resolv.conf'))
    // The C library's default without any name server.
    if (listed.length + this.#servers.length === 0) listed.push('127.0.0.1')
    // Set up by scripts/host-dns.sh, systemd-resolved asks the registry for all names, beside its other servers. Each would wait for the other.
    const servers = listed.flatMap((address) => {
      const uplinks = address === resolvedStub ? this.#uplinks() : []
      return uplinks.includes(own) ? uplinks : [address]
    })
    return [...new Set(servers)].filter((address) => address !== own)
  }

  #uplinks(): string[] {
    try {
      return nameservers(this.#read(resolvedUplinks))
    } catch {
      return []
    }
  }

  /** Links lead to files of the host, not to those of this container. */
  #read(file: string): string {
    const { root } = this.#options
    let path = file
    for (let links = 0; links < linksMax; links++) {
      try {
        path = resolve(dirname(path), readlinkSync(join(root, path))).replace(/^\/var\/run\//, '/run/')
      } catch {
        break
      }
    }
    return readFileSync(join(root, path), 'utf8')
  }
}
