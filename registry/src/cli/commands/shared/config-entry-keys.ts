/** Finds misspelled keys at the top level of a configuration entry. Newer versions of Consul may add keys, so these are only warnings. */
import { normalizedName } from '../../../http/json/decode-json.ts'
import { nearestWord } from '../../../lib/nearest-word.ts'

const commonKeys = 'Kind Name Namespace Partition Meta Hash CreateIndex ModifyIndex'
const proxyKeys = 'Mode TransparentProxy MutualTLSMode MeshGateway Expose EnvoyExtensions'

const keysByKind: Readonly<Record<string, string>> = {
  'api-gateway': 'Listeners Status TLS Defaults',
  'exported-services': 'Services',
  'file-system-certificate': 'Certificate PrivateKey',
  'http-route': 'Parents Rules Hostnames Status',
  'ingress-gateway': 'TLS Listeners Defaults',
  'inline-certificate': 'Certificate PrivateKey',
  'jwt-provider': 'JSONWebKeySet Issuer Audiences Locations Forwarding ClockSkewSeconds CacheConfig',
  mesh: 'TransparentProxy AllowEnablingPermissiveMutualTLS ValidateClusters TLS HTTP Peering',
  'proxy-defaults': `${proxyKeys} Config AccessLogs FailoverPolicy PrioritizeByLocality`,
  'service-defaults': `${proxyKeys} Protocol ExternalSNI UpstreamConfig Destination MaxInboundConnections
    LocalConnectTimeoutMs LocalRequestTimeoutMs BalanceInboundConnections RateLimits MaxRequestHeadersKB`,
  'service-intentions': 'Sources JWT',
  'service-resolver':
    'DefaultSubset Subsets Redirect Failover ConnectTimeout RequestTimeout PrioritizeByLocality LoadBalancer',
  'service-router': 'Routes',
  'service-splitter': 'Splits',
  'tcp-route': 'Parents Services Status',
  'terminating-gateway': 'Services',
}

export function unknownKeyWarnings(kind: string, keys: readonly string[]): string[] {
  const known = `${commonKeys} ${keysByKind[kind] ?? ''}`.split(/\s+/)
  return keys
    .filter((key) => !known.some((each) => normalizedName(each) === normalizedName(key)))
    .map((key) => {
      const meant = nearestWord(key, known)
      const advice = meant === undefined ? 'Check its spelling.' : `Did you mean "${meant}"?`
      return `Warning: ${JSON.stringify(key)} is not a known key of ${kind}, and is stored unchanged. ${advice}`
    })
}
