/** `tls ca create`: a certificate authority for the TLS of a cluster. */
import { existsSync } from 'node:fs'
import { createCertificateAuthority } from '../../certificates/certificate-authority.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, RemediableError, WrongUsage } from '../command.ts'
import { daysOf, nameFlag, writeCertificate } from './shared/certificate-files.ts'

export const createCa = defineCommand({
  usage: 'tls ca create [options]',
  help: `Writes two files into the current folder. Every agent and every client gets the first. The second is the private key: whoever has it can
make certificates that the cluster trusts, so keep it away from the hosts.

    $ registry tls ca create
    ==> Saved consul-agent-ca.pem
    ==> Saved consul-agent-ca-key.pem`,
  offline: true,
  takesNoArguments: true,
  flags: [
    stringFlag('days', 'number', 'Valid for so many days from now on. Default: 1825, five years.', { default: '1825' }),
    stringFlag(
      'domain',
      'name',
      'The domain of the cluster, with which the names of the files begin. Default: consul.',
      { default: 'consul' },
    ),
    booleanFlag(
      'name-constraint',
      'The authority can sign only for localhost, the domain, and names below it. This cannot be changed later.',
    ),
    listFlag(
      'additional-name-constraint',
      'domain',
      'Another domain for -name-constraint, such as that of the web page. May be repeated.',
    ),
    stringFlag('common-name', 'text', 'Default: Consul Agent CA and the serial number.'),
    stringFlag(
      'cluster-id',
      'id',
      'Adds the address spiffe://<id>.<domain> to the certificate, for a service mesh of Consul.',
    ),
  ],
  async run({ flags, out }) {
    const domain = nameFlag('domain', flags.domain)
    const days = daysOf(flags.days)
    const [certificateFile, keyFile] = [`${domain}-agent-ca.pem`, `${domain}-agent-ca-key.pem`]
    const existing = [certificateFile, keyFile].find((file) => existsSync(file))
    if (existing !== undefined) {
      throw new RemediableError(
        `${existing} already exists.`,
        '"tls cert create" signs with it. Another authority is made in another folder.',
      )
    }
    const constrained = flags['name-constraint']
    const additional = flags['additional-name-constraint']
    if (!constrained && additional.length > 0)
      throw new WrongUsage('-additional-name-constraint needs -name-constraint')
    const { 'cluster-id': clusterId, 'common-name': commonName } = flags
    const authority = await createCertificateAuthority({
      days,
      now: Date.now(),
      ...(constrained ? { permittedDomains: [...additional, domain, 'localhost'] } : {}),
      ...(commonName ? { commonName } : {}),
      ...(clusterId ? { uri: `spiffe://${nameFlag('cluster-id', clusterId)}.${domain}`.toLowerCase() } : {}),
    })
    writeCertificate({ certificateFile, keyFile }, authority)
    out(`==> Saved ${certificateFile}`)
    out(`==> Saved ${keyFile}`)
    return 0
  },
})
