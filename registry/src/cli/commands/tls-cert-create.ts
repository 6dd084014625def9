/** `tls cert create`: a certificate for a server, another agent or a program that asks them. */
import { existsSync } from 'node:fs'
import { type CertificateRequest, issueCertificate, newPrivateKey } from '../../certificates/certificate-authority.ts'
import { certificateFacts } from '../../certificates/certificate-facts.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, type InvocationWith, WrongUsage } from '../command.ts'
import { daysOf, nameFlag, readPem, writeCertificate } from './shared/certificate-files.ts'

type Kind = 'server' | 'client' | 'cli'

/** Word for word as Consul prints it. */
const serverWarning = `==> WARNING: Server Certificates grants authority to become a
    server and access all state in the cluster including root keys
    and all ACL tokens. Do not distribute them to production hosts
    that are not server nodes. Store them as securely as CA keys.`

const certificateFlags = [
  booleanFlag('server', 'Create a server certificate, named server.<dc>.<domain>.'),
  booleanFlag('client', 'Create a client agent certificate, named client.<dc>.<domain>.'),
  booleanFlag('cli', 'Create a certificate for the command line and other API clients.'),
  stringFlag('dc', 'name', 'Name of the datacenter. Default: dc1.', { default: 'dc1' }),
  stringFlag('domain', 'name', 'DNS domain of the cluster. Default: consul.', { default: 'consul' }),
  stringFlag('node', 'name', 'Add the name <node>.server.<dc>.<domain> to the certificate. Requires -server.'),
  stringFlag('days', 'number', 'Number of days for which the certificate is valid. Default: 365.', { default: '365' }),
  listFlag(
    'additional-dnsname',
    'name',
    'Additional DNS name that clients use to reach the agent. localhost is always included. Can be repeated.',
  ),
  listFlag(
    'additional-ipaddress',
    'address',
    'Additional IP address that clients use to reach the agent. Agent certificates always include 127.0.0.1. Can be repeated.',
  ),
  stringFlag('ca', 'path', 'Path of the CA certificate. Default: <domain>-agent-ca.pem.'),
  stringFlag('key', 'path', 'Path of the CA private key. Default: <domain>-agent-ca-key.pem.'),
]

export const createCert = defineCommand({
  usage: 'tls cert create -server|-client|-cli [options]',
  help: `Writes a certificate and its private key to the current directory. The certificate is signed by the CA from
"tls ca create". If you manage TLS between agents yourself, set cert_file and key_file to these files. For a command, use -client-cert and
-client-key.

    $ registry tls cert create -server -dc dc1
    $ registry tls cert create -client -additional-ipaddress 10.0.0.7
    $ registry tls cert create -cli`,
  offline: true,
  takesNoArguments: true,
  flags: certificateFlags,
  async run(call) {
    const { flags, out, err } = call
    const kinds = (['server', 'client', 'cli'] as const).filter((kind) => flags[kind])
    const [kind] = kinds
    if (kind === undefined || kinds.length > 1) throw new WrongUsage('Please provide either -server, -client, or -cli')
    if (flags.node && kind !== 'server') throw new WrongUsage('-node requires -server')
    const datacenter = nameFlag('dc', flags.dc)
    const domain = nameFlag('domain', flags.domain)
    const request = requestOf(call, kind, `${datacenter}.${domain}`)
    const caFile = flags.ca || `${domain}-agent-ca.pem`
    const caKeyFile = flags.key || `${domain}-agent-ca-key.pem`
    let authority: { certificate: string; privateKey: string }
    try {
      authority = { certificate: readPem('CA', caFile), privateKey: readPem('CA key', caKeyFile) }
    } catch (error) {
      err((error as Error).message)
      err('Run "tls ca create" to create a CA, or specify an existing CA with -ca and -key.')
      return 1
    }
    if (kind === 'server') out(serverWarning.split('\n'))
    out(`==> Using ${caFile} and ${caKeyFile}`)
    const certificate = await issueCertificate(authority, request)
    const { notAfter } = certificateFacts(authority.certificate)
    if (certificateFacts(certificate).notAfter > notAfter) {
      err(
        `Warning: ${caFile} expires at ${new Date(notAfter).toISOString()}, before the new certificate does. The certificate will stop working then.`,
      )
    }
    const files = freeFiles(`${datacenter}-${kind}-${domain}`)
    writeCertificate(files, { certificate, privateKey: request.key })
    out(`==> Saved ${files.certificateFile}`)
    out(`==> Saved ${files.keyFile}`)
    return 0
  },
})

/** Names and purposes are Consul's for each kind: `verify_server_hostname` wants `server.<dc>.<domain>`. */
function requestOf({ flags }: InvocationWith<typeof certificateFlags>, kind: Kind, suffix: string): CertificateRequest {
  const trimmed = (values: readonly string[]) => values.flatMap((value) => value.trim() || [])
  const { node } = flags
  const commonName = `${kind}.${suffix}`
  return {
    key: newPrivateKey(),
    commonName,
    dnsNames: [
      ...trimmed(flags['additional-dnsname']),
      ...(node ? [`${nameFlag('node', node)}.server.${suffix}`] : []),
      commonName,
      'localhost',
    ],
    addresses: [...trimmed(flags['additional-ipaddress']), ...(kind === 'cli' ? [] : ['127.0.0.1'])],
    usages: kind === 'cli' ? [] : kind === 'server' ? ['server', 'client'] : ['client', 'server'],
    days: daysOf(flags.days),
    now: Date.now(),
  }
}

/** The first number that no earlier certificate has. */
function freeFiles(prefix: string): { certificateFile: string; keyFile: string } {
  for (let number = 0; ; number++) {
    const [certificateFile, keyFile] = [`${prefix}-${number}.pem`, `${prefix}-${number}-key.pem`]
    if (!existsSync(certificateFile) && !existsSync(keyFile)) return { certificateFile, keyFile }
  }
}
