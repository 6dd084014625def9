/** TLS as an operator introduces it: files, reloads, and clients that write all the while. */

import assert from 'node:assert/strict'
import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { CertificateFiles } from '../certificates/certificate-files.ts'
import { Cluster, freshAddresses, type Host, Process, run, until } from './cluster.ts'

type Options = Record<string, unknown>

describe('TLS between processes', () => {
  const cluster = new Cluster(4)
  const [first, second, third, observer] = cluster.hosts as [Host, Host, Host, Host]
  const members = [first, second, third, observer]
  let files: CertificateFiles
  const configFile = (host: Host) => join(files.folder, `${host.name}.json`)
  const write = (host: Host, options: Options) => writeFileSync(configFile(host), JSON.stringify(options))
  const pairs = new Map<Host, { certFile: string; keyFile: string }>()
  const certified = (host: Host): Options => {
    const { certFile, keyFile } = pairs.get(host)!
    return { ca_file: files.caFile, cert_file: certFile, key_file: keyFile }
  }

  before(async () => {
    files = await CertificateFiles.create()
    for (const host of members) {
      const { certFile, keyFile } = await files.issue(host === observer ? 'client.dc1.consul' : 'server.dc1.consul')
      const own = {
        certFile: join(files.folder, `${host.name}.pem`),
        keyFile: join(files.folder, `${host.name}-key.pem`),
      }
      copyFileSync(certFile, own.certFile)
      copyFileSync(keyFile, own.keyFile)
      pairs.set(host, own)
      write(host, {})
      const server = host === observer ? [] : ['-server', '-bootstrap-expect=3']
      host.start(...server, `-retry-join=${first.address}`, `-config-file=${configFile(host)}`)
    }
    await cluster.settled()
  })
  after(async () => {
    await cluster.end()
    files.remove()
  })

  it('comes in three steps while clients write, and no write is lost', async () => {
    let written = 0
    let isOver = false
    const writers = members.map(async (host) => {
      while (!isOver) await host.put(`steps/${written++}`, 'x')
    })
    const servers = [first, second, third]
    const outgoing = { verify_outgoing: true, verify_server_hostname: true }
    const steps: [Host[], Options][] = [
      [servers, {}],
      [members, outgoing],
      [members, { ...outgoing, verify_incoming: true }],
    ]
    for (const [hosts, options] of steps) {
      for (const host of hosts) {
        write(host, { ...certified(host), ...options })
        assert.equal((await run(['reload', `-http-addr=${host.address}:8500`])).code, 0)
        const before = written
        await until('writes go on', () => written > before + 20)
      }
    }
    isOver = true
    await Promise.all(writers)
    assert.equal((await observer.json<string[]>('/v1/kv/steps?keys&consistent')).length, written)
    for (const host of members) assert.deepEqual(host.process?.lines('[WARN] network:'), [])
  })

  it('survives restarts, is told at the start, and lets a server of the cluster lead', async () => {
    for (const host of [third, observer]) {
      await host.process?.signal('SIGTERM')
      const server = host === observer ? [] : ['-server']
      const process = host.start(...server, `-retry-join=${first.address}`, `-config-file=${configFile(host)}`)
      await process.shows(/Encrypt: Gossip: false, TLS-Outgoing: true, TLS-Incoming: true/)
    }
    await cluster.settled()
    assert.equal((await observer.put('after', 'x')).status, 200)
  })

  it('lets a copy of the catalog answer DNS while an agent is replaced', async () => {
    const { certFile, keyFile } = pairs.get(observer)!
    const credentials = [`-ca-file=${files.caFile}`, `-client-cert=${certFile}`, `-client-key=${keyFile}`]
    const words = ['dns-standby', `-http-addr=${observer.address}:8500`, `-listen=${observer.address}:0`]
    const standby = new Process([...words, ...credentials])
    try {
      await standby.shows(/\[dns-ready\]/)
    } finally {
      await standby.signal('SIGTERM')
    }
  })

  it('keeps the former certificate when a new one cannot be used, in the words of Consul', async () => {
    write(observer, { ...certified(observer), key_file: pairs.get(first)!.keyFile })
    const { code, output } = await run(['reload', `-http-addr=${observer.address}:8500`])
    assert.equal(code, 1)
    assert.match(output, /Failed reloading tls configuration: Failed to load cert\/key pair: tls: private key does not/)
    assert.equal((await observer.put('still', 'x')).status, 200)
    write(observer, certified(observer))
  })

  it('an agent that speaks no TLS is a member and gets nothing from the servers; both say why, and its status does until the certificates fit', async () => {
    const [address] = freshAddresses(1)
    const words = [
      '-node=stranger',
      `-bind=${address}`,
      `-client=${address}`,
      `-data-dir=${join(cluster.folder, 'stranger')}`,
    ]
    const foreign = await CertificateFiles.create()
    const config = join(files.folder, 'stranger.json')
    writeFileSync(config, '{}')
    const stranger = new Process(['agent', ...words, `-config-file=${config}`, `-retry-join=${first.address}`])
    try {
      await stranger.showsLine('[WARN] network:', 'verify_incoming', 'verify_outgoing', 'ca_file')
      await until('a server says it', () =>
        [first, second, third].some(({ process }) => /Non-TLS connection attempted/.test(process?.output ?? '')),
      )
      const status = async () => (await run(['status', `-http-addr=${address}:8500`])).output.replace(/\s+/g, ' ')
      const says = async (reason: RegExp) => {
        const text = await until(`${reason} in its status`, async () => {
          const seen = await status()
          return reason.test(seen) && seen
        })
        assertMentions(text, 'stranger', '> registry reload')
        const { Problems } = (await (
          await fetch(`http://${address}:8500/v1/rollcall/status`)
        ).json()) as ClusterStatusShape
        assert.match(Problems.map(({ ID }) => ID).join(), /^refused-[\d.]+:8300$/)
      }
      const reload = async (options: Options) => {
        writeFileSync(config, JSON.stringify(options))
        assert.equal((await run(['reload', `-http-addr=${address}:8500`])).code, 0)
      }
      await says(/verify_incoming/)
      const doctor = await run(['doctor', `-http-addr=${address}:8500`])
      assert.match(doctor.output, /^error +members .*stranger/m)
      assert.doesNotMatch(doctor.output, /join ADDRESS|^(error|warning) +leader /m)
      await reload({ ca_file: foreign.caFile, verify_outgoing: true })
      await says(/x509: certificate signed by unknown authority.*server\.DATACENTER\.DOMAIN/)
      await reload({ ca_file: files.caFile, verify_outgoing: true })
      await says(/client didn't provide a certificate/)
      await reload({ ...certified(observer), verify_outgoing: true })
      await until('no problem', async () => (await run(['status', `-http-addr=${address}:8500`])).code === 0)
    } finally {
      await stranger.signal('SIGKILL')
      foreign.remove()
    }
  })
})

describe('TLS between datacenters', () => {
  const cluster = new Cluster(3)
  const [here, there, impostor] = cluster.hosts as [Host, Host, Host]
  let files: CertificateFiles

  before(async () => {
    files = await CertificateFiles.create()
    const start = async (host: Host, datacenter: string, certified: string) => {
      const { certFile, keyFile } = await files.issue(`server.${certified}.consul`)
      const verify = { verify_incoming: true, verify_server_hostname: true }
      const options = { datacenter, ca_file: files.caFile, cert_file: certFile, key_file: keyFile, ...verify }
      const path = join(files.folder, `${host.name}.json`)
      writeFileSync(path, JSON.stringify(options))
      host.start('-server', '-bootstrap', `-retry-join-wan=${here.address}`, `-config-file=${path}`)
    }
    await start(here, 'dc1', 'dc1')
    await start(there, 'dc2', 'dc2')
    await start(impostor, 'dc3', 'dc2')
  })
  after(async () => {
    await cluster.end()
    files.remove()
  })

  it('asks a server for the name of its own datacenter', async () => {
    await until('dc2 answers', () => here.put('elsewhere?dc=dc2', 'x').catch(() => undefined))
    assert.equal(await there.get('elsewhere'), 'x')
    const refused = await until('dc3 is known', async () => {
      const reason = await here.put('elsewhere?dc=dc3', 'x').catch((error: Error) => error.message)
      return typeof reason === 'string' && /x509/.test(reason) ? reason : undefined
    })
    assert.match(refused, /certificate is valid for server.dc2.consul, .*, not server.dc3.consul/)
    assert.equal(await impostor.get('elsewhere'), undefined)
  })
})
