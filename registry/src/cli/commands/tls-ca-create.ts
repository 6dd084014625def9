/** `tls ca create`: a certificate authority for the TLS of a cluster. */
import { existsSync } from 'node:fs'
import { createCertificateAuthority } from '../../certificates/certificate-authority.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, RemediableError, WrongUsage } from '../command.ts'
import { daysOf, nameFlag, writeCertificate } from './shared/certificate-files.ts'

export const createCa = defineCommand({
  usage: 'tls ca create [options]',
  help: `Writes the CA certificate and its private key to the current directory. Distribute the certificate to every
agent and client. Do not copy the private key to the hosts: anyone who has it can issue certificates that the cluster
trusts.

    $ registry tls ca create
    ==> Saved consul-agent-ca.pem
    ==> Saved consul-agent-ca-key.pem`,
  offline: true,
  takesNoArguments: true,
  flags: [
    stringFlag('days', 'number', 'Number of days for which the CA is valid. Default: 1825 (five years).', {
      default: '1825',
    }),
    stringFlag(
      'domain',
      'name',
      'DNS domain of the cluster, also used as the prefix of the file names. Default: consul.',
      { default: 'consul' },
    ),
    booleanFlag(
      'name-constraint',
      'Restrict the CA to localhost, the domain and its subdomains. You cannot change this later.',
    ),
    listFlag(
      'additional-name-constraint',
      'domain',
      'Additional domain to allow with -name-constraint, such as the domain of the web UI. Can be repeated.',
    ),
    stringFlag(
      'common-name',
      'text',
      'Common name of the CA. Default: "Consul Agent CA" followed by the serial number.',
    ),
    stringFlag(
      'cluster-id',
      'id',
      "Add the URI spiffe://<id>.<domain> to the certificate, for use with Consul's service mesh.",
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
        'Run "tls cert create" to issue certificates from the existing CA. To create another CA, use a different directory.',
      )
    }
    const constrained = flags['name-constraint']
    const additional = flags['additional-name-constraint']
    if (!constrained && additional.length > 0)
      throw new WrongUsage('-additional-name-constraint requires -name-constraint')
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
