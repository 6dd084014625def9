/** `tls ca create`: a certificate authority for the TLS of a cluster. */
import { existsSync } from 'node:fs'
import { createCertificateAuthority } from '../../certificates/certificate-authority.ts'
import { type Command, type Invocation, RemediableError, WrongUsage } from '../command.ts'
import { daysOf, nameFlag, writeCertificate } from './shared/certificate-files.ts'

export const createCa: Command = {
  usage: 'tls ca create [options]',
  help: `Writes two files into the current folder. Every agent and every client gets the first. The second is the private key: whoever has it can
make certificates that the cluster trusts, so keep it away from the hosts.

    $ registry tls ca create
    ==> Saved consul-agent-ca.pem
    ==> Saved consul-agent-ca-key.pem`,
  offline: true,
  takesNoArguments: true,
  flags: [
    {
      name: 'days',
      takes: 'value',
      value: 'number',
      help: 'Valid for so many days from now on. Default: 1825, five years.',
    },
    {
      name: 'domain',
      takes: 'value',
      value: 'name',
      help: 'The domain of the cluster, with which the names of the files begin. Default: consul.',
    },
    {
      name: 'name-constraint',
      takes: 'nothing',
      help: 'The authority can sign only for localhost, the domain, and names below it. This cannot be changed later.',
    },
    {
      name: 'additional-name-constraint',
      takes: 'value',
      value: 'domain',
      help: 'Another domain for -name-constraint, such as that of the web page. May be repeated.',
    },
    { name: 'common-name', takes: 'value', value: 'text', help: 'Default: Consul Agent CA and the serial number.' },
    {
      name: 'cluster-id',
      takes: 'value',
      value: 'id',
      help: 'Adds the address spiffe://<id>.<domain> to the certificate, for a service mesh of Consul.',
    },
  ],
  async run({ flagValues, allValues, out }: Invocation) {
    const domain = nameFlag('domain', flagValues.get('domain') ?? 'consul')
    const days = daysOf(flagValues.get('days') ?? '1825')
    const [certificateFile, keyFile] = [`${domain}-agent-ca.pem`, `${domain}-agent-ca-key.pem`]
    const existing = [certificateFile, keyFile].find((file) => existsSync(file))
    if (existing !== undefined) {
      throw new RemediableError(
        `${existing} already exists.`,
        '"tls cert create" signs with it. Another authority is made in another folder.',
      )
    }
    const constrained = flagValues.get('name-constraint') === 'true'
    const additional = allValues('additional-name-constraint')
    if (!constrained && additional.length > 0)
      throw new WrongUsage('-additional-name-constraint needs -name-constraint')
    const clusterId = flagValues.get('cluster-id')
    const commonName = flagValues.get('common-name')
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
}
