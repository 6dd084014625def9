/**
 * TLS: both spellings become the settings of HTTPS and of the connections between agents. Files are not read here, so that a
 * configuration can be validated on another machine; `validate` reads those that it finds.
 */
import type { TlsVersion } from '../../io/tls-settings.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

type TlsConfig = AgentConfig['tls']
type Section = 'https' | 'internal_rpc'
type TextName = 'ca_file' | 'ca_path' | 'cert_file' | 'key_file' | 'tls_min_version' | 'tls_cipher_suites'

export function validateTls(
  reader: OptionReader,
  { errors, warnings }: Pick<ValidationContext, 'errors' | 'warnings'>,
): TlsConfig {
  const { text, isTrue, duration, optionalBoolean, number } = reader
  /** Both interfaces mostly have the same settings, thus the same mistakes. */
  const found: string[] = []
  const settings = (section: Section, verifyIncoming: boolean | undefined) => {
    const given = (name: TextName) => text(`tls.${section}.${name}`) || text(`tls.defaults.${name}`) || text(name)
    return {
      caFile: given('ca_file'),
      caPath: given('ca_path'),
      certFile: given('cert_file'),
      keyFile: given('key_file'),
      minVersion: tlsVersion(given('tls_min_version'), found),
      ciphers: cipherSuites(given('tls_cipher_suites'), found),
      verifyIncoming:
        optionalBoolean(`tls.${section}.verify_incoming`) ??
        optionalBoolean('tls.defaults.verify_incoming') ??
        (isTrue('verify_incoming') || verifyIncoming === true),
    }
  }
  const outgoing = (name: 'verify_outgoing' | 'verify_server_hostname') =>
    optionalBoolean(`tls.internal_rpc.${name}`) ?? optionalBoolean(`tls.defaults.${name}`) ?? isTrue(name)
  const verifyServerHostname = outgoing('verify_server_hostname')
  const config: TlsConfig = {
    https: {
      ...settings('https', optionalBoolean('verify_incoming_https')),
      handshakeTimeout: duration('limits.https_handshake_timeout', 1),
    },
    rpc: {
      ...settings('internal_rpc', optionalBoolean('verify_incoming_rpc')),
      handshakeTimeout: duration('limits.rpc_handshake_timeout', 1),
      verifyOutgoing: verifyServerHostname || outgoing('verify_outgoing'),
      verifyServerHostname,
    },
    checks: isTrue('enable_agent_tls_for_checks') ? { serverName: text('server_name') } : undefined,
  }
  errors.push(...new Set([...found, ...errorsOf(config)]))
  const servesHttps = number('ports.https') > 0 || text('addresses.https').includes('unix://')
  if (servesHttps && config.https.certFile === '') {
    // Only a warning: the certificate may come later.
    warnings.push(
      'ports.https is set but there is no certificate, so clients cannot connect; set cert_file and key_file, or run "registry secure" to issue a certificate',
    )
  }
  return config
}

/** The messages begin with Consul's words. */
function* errorsOf({ https, rpc }: TlsConfig): Iterable<string> {
  for (const { caFile, caPath, certFile, keyFile, verifyIncoming } of [https, rpc]) {
    if ((certFile === '') !== (keyFile === '')) {
      const [given, missing] = certFile === '' ? ['key_file', 'cert_file'] : ['cert_file', 'key_file']
      yield `${given} is set without ${missing}; set both the certificate and its key`
    }
    if (!verifyIncoming) continue
    if (caFile === '' && caPath === '') {
      yield 'VerifyIncoming set but no CA certificates were provided: set ca_file to the CA that signs the client certificates'
    } else if (certFile === '') {
      yield 'VerifyIncoming requires either a Cert and Key pair in the configuration file, or auto_encrypt/auto_config be enabled: set cert_file and key_file'
    }
  }
  if (rpc.verifyOutgoing && rpc.caFile === '' && rpc.caPath === '') {
    yield 'VerifyOutgoing set, and no CA certificate provided! Set ca_file to the CA that signs the server certificates'
  }
}

/** TLS versions by Consul's names, before 1.12 and since. */
const versions = new Map<string, TlsVersion>([
  ['', 'TLSv1.2'],
  ['tls10', 'TLSv1'],
  ['tls11', 'TLSv1.1'],
  ['tls12', 'TLSv1.2'],
  ['tls13', 'TLSv1.3'],
  ['tls_auto', 'TLSv1.2'],
  ['tlsv1_0', 'TLSv1'],
  ['tlsv1_1', 'TLSv1.1'],
  ['tlsv1_2', 'TLSv1.2'],
  ['tlsv1_3', 'TLSv1.3'],
])

function tlsVersion(given: string, errors: string[]): TlsVersion {
  const version = versions.get(given.toLowerCase())
  if (version === undefined) {
    errors.push(
      `TLSMinVersion: value ${given} not supported, please specify one of [tls10, tls11, tls12, tls13], or a newer name such as TLSv1_2`,
    )
  }
  return version ?? 'TLSv1.2'
}

/** Cipher suites with OpenSSL's names. Suites without forward secrecy are refused, as by Consul. */
const suites = new Map(
  ['ECDSA', 'RSA'].flatMap((key): [string, string][] => [
    [`TLS_ECDHE_${key}_WITH_AES_128_CBC_SHA`, `ECDHE-${key}-AES128-SHA`],
    [`TLS_ECDHE_${key}_WITH_AES_256_CBC_SHA`, `ECDHE-${key}-AES256-SHA`],
    [`TLS_ECDHE_${key}_WITH_AES_128_CBC_SHA256`, `ECDHE-${key}-AES128-SHA256`],
    [`TLS_ECDHE_${key}_WITH_AES_128_GCM_SHA256`, `ECDHE-${key}-AES128-GCM-SHA256`],
    [`TLS_ECDHE_${key}_WITH_AES_256_GCM_SHA384`, `ECDHE-${key}-AES256-GCM-SHA384`],
    [`TLS_ECDHE_${key}_WITH_CHACHA20_POLY1305_SHA256`, `ECDHE-${key}-CHACHA20-POLY1305`],
  ]),
)

function cipherSuites(given: string, errors: string[]): string {
  const names = given.split(',').flatMap((name) => name.trim() || [])
  const unknown = names.filter((name) => !suites.has(name))
  if (unknown.length > 0) {
    const list = unknown.map((name) => `unsupported cipher ${JSON.stringify(name)}`).join(', ')
    errors.push(
      `tls_cipher_suites: invalid tls cipher suites: ${list}; the supported suites are ${[...suites.keys()].join(', ')}`,
    )
  }
  return names.flatMap((name) => suites.get(name) ?? []).join(':')
}
