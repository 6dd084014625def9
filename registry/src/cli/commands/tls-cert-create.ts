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
  booleanFlag('server', 'For a server: it has the name server.<dc>.<domain>.'),
  booleanFlag('client', 'For an agent that is no server: client.<dc>.<domain>.'),
  booleanFlag('cli', 'For people and programs that send requests to agents.'),
  stringFlag('dc', 'name', 'The datacenter. Default: dc1.', { default: 'dc1' }),
  stringFlag('domain', 'name', 'The domain of the cluster. Default: consul.', { default: 'consul' }),
  stringFlag('node', 'name', 'With -server: adds <node>.server.<dc>.<domain>.'),
  stringFlag('days', 'number', 'Valid for so many days from now on. Default: 365.', { default: '365' }),
  listFlag(
    'additional-dnsname',
    'name',
    'Another name under which clients ask for the agent, beside localhost. May be repeated.',
  ),
  listFlag(
    'additional-ipaddress',
    'address',
    'Another address under which clients ask for the agent, beside 127.0.0.1. May be repeated.',
  ),
  stringFlag('ca', 'path', 'Certificate of the authority. Default: <domain>-agent-ca.pem.'),
  stringFlag('key', 'path', 'Private key of the authority. Default: <domain>-agent-ca-key.pem.'),
]

export const createCert = defineCommand({
  usage: 'tls cert create -server|-client|-cli [options]',
  help: `Writes a certificate and its private key into the current folder, signed by the authority of "tls ca create". An agent reads them with
cert_file and key_file, a command with -client-cert and -client-key.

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
      err('"tls ca create" makes an authority; -ca and -key name the files of another one.')
      return 1
    }
    if (kind === 'server') out(serverWarning)
    out(`==> Using ${caFile} and ${caKeyFile}`)
    const certificate = await issueCertificate(authority, request)
    const { notAfter } = certificateFacts(authority.certificate)
    if (certificateFacts(certificate).notAfter > notAfter) {
      err(`Warning: ${caFile} ends before, at ${new Date(notAfter).toISOString()}, and this certificate with it`)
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
