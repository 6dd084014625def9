/** The options of TLS, in both spellings: those of Consul up to 1.11, and the block `tls` of later ones, which wins. */
import type { AgentOption } from './option-table.ts'

/** The block `tls.grpc` is not here: there is no service mesh. */
type TlsSection = 'defaults' | 'https' | 'internal_rpc'

const sectionNames = {
  defaults: 'Default for `tls.https` and `tls.internal_rpc`; wins over the key without `tls.defaults`.',
  https: 'For HTTPS alone.',
  internal_rpc: 'For connections between agents alone.',
}

const inSections = <const Name extends string>(
  helps: Readonly<Record<Name, string>>,
  kind: 'text' | 'boolean',
  sections: readonly TlsSection[] = ['defaults', 'https', 'internal_rpc'],
) =>
  sections.flatMap((section) =>
    (Object.keys(helps) as Name[]).map((name) => ({
      key: `tls.${section}.${name}` as const,
      kind,
      help: `${helps[name]} ${sectionNames[section]}`,
    })),
  )

export const tlsOptions = [
  {
    key: 'ca_file',
    kind: 'text',
    help: 'Certificates of the authorities that this agent trusts, as PEM: those of servers, and of clients that are verified.',
  },
  {
    key: 'ca_path',
    kind: 'text',
    help: 'Folder of files with certificates of trusted authorities, read where there is no `ca_file`.',
  },
  {
    key: 'cert_file',
    kind: 'text',
    help: 'The certificate of this agent, as PEM: for HTTPS, for other agents that connect to a server, and as a client.',
  },
  { key: 'key_file', kind: 'text', help: 'Private key of `cert_file`, as PEM.' },
  {
    key: 'verify_incoming',
    kind: 'boolean',
    default: false,
    help: 'Take only clients with a certificate of `ca_file`, over HTTPS and between agents.',
  },
  {
    key: 'verify_incoming_rpc',
    kind: 'boolean',
    help: 'Take only agents with a certificate of `ca_file`, whatever counts for HTTPS.',
  },
  {
    key: 'verify_incoming_https',
    kind: 'boolean',
    help: 'Take only clients of HTTPS with a certificate of `ca_file`, whatever counts between agents; browsers need one, too.',
  },
  {
    key: 'verify_outgoing',
    kind: 'boolean',
    default: false,
    help: 'Speak TLS to servers, which have to have a certificate of `ca_file`.',
  },
  {
    key: 'verify_server_hostname',
    kind: 'boolean',
    default: false,
    help: 'As `verify_outgoing`, and the certificate of a server has to name `server.<datacenter>.<domain>`: no other agent can pass for a server.',
  },
  {
    key: 'server_name',
    kind: 'text',
    help: 'With `enable_agent_tls_for_checks`: the name that certificates are checked for. Default: the name of the node.',
  },
  {
    key: 'enable_agent_tls_for_checks',
    kind: 'boolean',
    default: false,
    help: "Checks over HTTPS and gRPC present this agent's certificate, and trust `ca_file` alone.",
  },
  {
    key: 'tls_min_version',
    kind: 'text',
    default: 'tls12',
    help: 'The oldest TLS: `tls10`, `tls11`, `tls12`, `tls13`.',
  },
  {
    key: 'tls_cipher_suites',
    kind: 'text',
    help: 'Cipher suites of TLS 1.2 and before, such as `TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256`, separated by commas.',
  },
  {
    key: 'limits.https_handshake_timeout',
    kind: 'duration',
    default: '5s',
    help: 'Longest time that a client of HTTPS may take for the TLS handshake.',
  },
  {
    key: 'limits.rpc_handshake_timeout',
    kind: 'duration',
    default: '5s',
    help: 'Longest time that an agent may take for the TLS handshake with a server.',
  },
  ...inSections(
    {
      ca_file: 'Certificates of the authorities that this agent trusts, as PEM.',
      ca_path: 'Folder of files with certificates of trusted authorities, read where there is no `ca_file`.',
      cert_file: 'Certificate of this agent, as PEM.',
      key_file: 'Private key of `cert_file`, as PEM.',
      tls_min_version: 'Oldest TLS: `TLSv1_0`, `TLSv1_1`, `TLSv1_2`, `TLSv1_3`.',
      tls_cipher_suites: 'Cipher suites of TLS 1.2 and before, separated by commas.',
    },
    'text',
  ),
  ...inSections({ verify_incoming: 'Take only clients with a certificate of `ca_file`.' }, 'boolean'),
  ...inSections(
    {
      verify_outgoing: 'Speak TLS to servers, which have to have a certificate of `ca_file`.',
      verify_server_hostname: 'The certificate of a server has to name `server.<datacenter>.<domain>`.',
    },
    'boolean',
    ['defaults', 'internal_rpc'],
  ),
] as const satisfies readonly AgentOption[]
