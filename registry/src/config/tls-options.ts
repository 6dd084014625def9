/** The options of TLS, in both spellings: those of Consul up to 1.11, and the block `tls` of later ones, which wins. */
import type { AgentOption } from './option-table.ts'

/** The block `tls.grpc` is not here: there is no service mesh. */
type TlsSection = 'defaults' | 'https' | 'internal_rpc'

const sectionNames = {
  defaults:
    'Sets the default for `tls.https` and `tls.internal_rpc`, and overrides the top-level key of the same name.',
  https: 'Applies only to HTTPS.',
  internal_rpc: 'Applies only to connections between agents.',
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
    help: 'PEM file of trusted CA certificates, used to verify servers and clients.',
  },
  {
    key: 'ca_path',
    kind: 'text',
    help: 'Directory of trusted CA certificates, used if `ca_file` is not set.',
  },
  {
    key: 'cert_file',
    kind: 'text',
    help: "PEM file with this agent's certificate, used for HTTPS, for incoming connections from other agents, and as a client certificate.",
  },
  { key: 'key_file', kind: 'text', help: 'PEM file with the private key for `cert_file`.' },
  {
    key: 'verify_incoming',
    kind: 'boolean',
    default: false,
    help: 'Require a client certificate signed by a CA in `ca_file`, for both HTTPS and connections between agents.',
  },
  {
    key: 'verify_incoming_rpc',
    kind: 'boolean',
    help: 'Require other agents to present a certificate signed by a CA in `ca_file`. Does not affect HTTPS.',
  },
  {
    key: 'verify_incoming_https',
    kind: 'boolean',
    help: 'Require HTTPS clients, including browsers, to present a certificate signed by a CA in `ca_file`. Does not affect connections between agents.',
  },
  {
    key: 'verify_outgoing',
    kind: 'boolean',
    default: false,
    help: 'Use TLS for connections to servers, and require a server certificate signed by a CA in `ca_file`.',
  },
  {
    key: 'verify_server_hostname',
    kind: 'boolean',
    default: false,
    help: 'Like `verify_outgoing`, but also require server certificates to be valid for `server.<datacenter>.<domain>`. This prevents a client agent from impersonating a server.',
  },
  {
    key: 'server_name',
    kind: 'text',
    help: 'Name to verify certificates against when `enable_agent_tls_for_checks` is set. Default: the node name.',
  },
  {
    key: 'enable_agent_tls_for_checks',
    kind: 'boolean',
    default: false,
    help: "Make HTTPS and gRPC health checks present this agent's certificate and trust only the CAs in `ca_file`.",
  },
  {
    key: 'tls_min_version',
    kind: 'text',
    default: 'tls12',
    help: 'Minimum TLS version: `tls10`, `tls11`, `tls12` or `tls13`.',
  },
  {
    key: 'tls_cipher_suites',
    kind: 'text',
    help: 'Comma-separated cipher suites for TLS 1.2 and earlier, such as `TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256`.',
  },
  {
    key: 'limits.https_handshake_timeout',
    kind: 'duration',
    default: '5s',
    help: 'Timeout for the TLS handshake of an HTTPS client.',
  },
  {
    key: 'limits.rpc_handshake_timeout',
    kind: 'duration',
    default: '5s',
    help: 'Timeout for the TLS handshake between an agent and a server.',
  },
  ...inSections(
    {
      ca_file: 'PEM file of trusted CA certificates.',
      ca_path: 'Directory of trusted CA certificates, used if `ca_file` is not set.',
      cert_file: "PEM file with this agent's certificate.",
      key_file: 'PEM file with the private key for `cert_file`.',
      tls_min_version: 'Minimum TLS version: `TLSv1_0`, `TLSv1_1`, `TLSv1_2` or `TLSv1_3`.',
      tls_cipher_suites: 'Comma-separated cipher suites for TLS 1.2 and earlier.',
    },
    'text',
  ),
  ...inSections({ verify_incoming: 'Require a client certificate signed by a CA in `ca_file`.' }, 'boolean'),
  ...inSections(
    {
      verify_outgoing:
        'Use TLS for connections to servers, and require a server certificate signed by a CA in `ca_file`.',
      verify_server_hostname: 'Require server certificates to be valid for `server.<datacenter>.<domain>`.',
    },
    'boolean',
    ['defaults', 'internal_rpc'],
  ),
] as const satisfies readonly AgentOption[]
