import assert from 'node:assert/strict'
import { copyFileSync, writeFileSync } from 'node:fs'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { CertificateFiles } from '../../test/certificates/certificate-files.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { readIdentity } from '../io/node-tls-credentials.ts'
import { AgentTls } from './agent-tls.ts'
import { CertificateWatch } from './certificate-watch.ts'

const day = 86_400_000

describe('the certificates of an agent', () => {
  let files: CertificateFiles
  let config: AgentConfig['tls']
  let none: AgentConfig['tls']
  beforeEach(async () => {
    files = await CertificateFiles.create()
    const both = (settings: AgentConfig['tls']['rpc']) => ({ https: settings, rpc: settings, checks: undefined })
    config = both(await files.settings('server.dc1.consul'))
    none = both({ ...(await files.settings(undefined)), caFile: '' })
  })
  afterEach(() => files.remove())

  const subjects = (tls: AgentTls) => tls.certificates().map(({ facts }) => facts.subject)

  it('stay the same, with their connections, when a reload finds nothing new', async () => {
    const tls = new AgentTls(config, assert.fail)
    const { rpc, https } = tls
    tls.prepareReload()()
    assert.equal(tls.rpc, rpc)
    assert.equal(tls.https, https)
    tls.prepareReload({ ...config, rpc: { ...config.rpc, verifyIncoming: true } })()
    assert.notEqual(tls.rpc, rpc)
    assert.equal(tls.https, https)
  })

  it('are told once, and per interface where they differ', async () => {
    assert.deepEqual(subjects(new AgentTls(config, assert.fail)), ['server.dc1.consul'])
    const https = await files.settings('web.example')
    assert.deepEqual(subjects(new AgentTls({ ...config, https }, assert.fail)), ['server.dc1.consul', 'web.example'])
    assert.deepEqual(subjects(new AgentTls(none, assert.fail)), [])
  })

  it('may be missing where nothing depends on them, and count once they are there', () => {
    const warnings: string[] = []
    const { certFile } = config.rpc
    const later = `${certFile}.later`
    const settings = { ...config.rpc, certFile: later }
    const missing = { https: settings, rpc: settings, checks: undefined }
    const tls = new AgentTls(missing, (reason) => warnings.push(reason))
    tls.prepareReload()()
    assert.deepEqual([tls.rpc, tls.https, subjects(tls)], [undefined, undefined, []])
    assert.equal(warnings.length, 2)
    assertMentions(warnings[0], later, 'no such file')
    matchSnapshot(warnings[0]?.replaceAll(files.folder, ''))
    copyFileSync(certFile, later)
    tls.prepareReload()()
    assert.deepEqual(subjects(tls), ['server.dc1.consul'])
    writeFileSync(later, 'damaged')
    assert.throws(() => tls.prepareReload(), /Failed to load cert\/key pair/)
    const verified = { ...missing, rpc: { ...settings, verifyOutgoing: true } }
    assert.throws(() => new AgentTls(verified, assert.fail), /Failed to load cert\/key pair/)
  })

  it('have a metric that says when they end', () => {
    const tls = new AgentTls(config, assert.fail)
    const end = tls.certificates()[0]?.facts.notAfter ?? 0
    assert.deepEqual(tls.readings(end - 90_500), [{ type: 'gauge', name: 'agent.tls.cert.expiry', value: 90 }])
    assert.deepEqual(new AgentTls(none, assert.fail).readings(0), [])
  })

  it('come from the cluster where no files are configured', async () => {
    const identity = readIdentity(await files.issue('client.dc1.consul').then((pair) => ({ ...config.rpc, ...pair })))
    const own = new AgentTls(config, assert.fail)
    own.useCluster({ identity, verifyIncoming: true, verifyOutgoing: true })
    assert.deepEqual([subjects(own), own.takesPlain], [['server.dc1.consul'], true])
    const tls = new AgentTls(none, assert.fail)
    const settings = () => tls.rpc?.settings
    assert.equal(settings(), undefined)
    tls.useCluster({ identity, verifyIncoming: false, verifyOutgoing: true })
    const { verifyIncoming, verifyOutgoing, verifyServerHostname } = settings()!
    assert.deepEqual([verifyIncoming, verifyOutgoing, verifyServerHostname], [false, true, true])
    assert.deepEqual([subjects(tls), tls.https?.hasCertificate], [['client.dc1.consul'], true])
    tls.useCluster({ identity, verifyIncoming: true, verifyOutgoing: true })
    assert.equal(tls.takesPlain, false)
    tls.useCluster({ identity, verifyIncoming: false, verifyOutgoing: true })
    assert.throws(() =>
      tls.useCluster({ identity: { ...identity, key: 'x' }, verifyIncoming: true, verifyOutgoing: true }),
    )
    assert.equal(settings()?.verifyIncoming, false)
    tls.useCluster(undefined)
    assert.equal(settings(), undefined)
  })

  it('are read again when their files have changed; what cannot be used is said once', async () => {
    const tls = new AgentTls(config, assert.fail)
    const log: string[] = []
    const watch = new CertificateWatch(
      tls,
      (level, _area, message) => log.push(`${level}: ${message}`),
      () => 0,
    )
    try {
      watch.look()
      const next = await files.issue('renewed.example')
      copyFileSync(next.certFile, config.rpc.certFile)
      watch.look()
      copyFileSync(next.keyFile, config.rpc.keyFile)
      watch.look()
      assert.deepEqual([subjects(tls), log], [['server.dc1.consul'], []])
      watch.look()
      assert.deepEqual(subjects(tls), ['renewed.example'])
      writeFileSync(config.rpc.keyFile, 'damaged')
      for (let looks = 0; looks < 4; looks++) watch.look()
      assert.deepEqual(subjects(tls), ['renewed.example'])
      assert.equal(log.length, 2)
      assert.match(log[0]!, /^info: /)
      assert.match(log[1]!, /^error: .*Failed to load cert\/key pair/)
      matchSnapshot(log.map((line) => line.replace(/Failed to load cert\/key pair.*/s, 'REASON')))
    } finally {
      watch.close()
    }
  })

  it('are warned of once a day when they end soon', () => {
    const tls = new AgentTls(config, assert.fail)
    const log: string[] = []
    let now = Date.now()
    const watch = new CertificateWatch(
      tls,
      (_level, _area, message) => log.push(message),
      () => now,
    )
    try {
      watch.look()
      assert.deepEqual(log, [])
      for (const later of [7, 0.1, 0.95, 2]) {
        now += later * day
        watch.look()
        watch.look()
      }
      assert.equal(log.length, 3)
      matchSnapshot(log)
    } finally {
      watch.close()
    }
  })
})
