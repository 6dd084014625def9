/** The names, metadata and data directory of the node. */

import { typedText } from '../../formats/typed-values.ts'
import { metadataPairError } from '../../http/json/registration.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateNode({ text, map }: OptionReader, { host, dev, errors, warnings }: ValidationContext) {
  const datacenter = text('datacenter').toLowerCase()
  if (!/^[a-z0-9_-]+$/.test(datacenter)) {
    errors.push(`datacenter cannot be "${datacenter}". Please use only [a-z0-9-_]`)
  }
  const nodeName = text('node_name') || host.hostname()
  if (nodeName.trim() === '') errors.push('node_name cannot be empty')
  // Unlike Consul, no warning for dots and underscores: DNS answers such names, and host names may be full ones.
  if (!/^[a-zA-Z0-9_.-]+$/.test(nodeName)) {
    warnings.push(
      `Node name "${nodeName}" will not be discoverable via DNS due to invalid characters. Valid characters include all alpha-numerics, dashes, underscores and dots.`,
    )
  }
  checkMetadata(map('node_meta'), errors)
  const nodeId = text('node_id').toLowerCase()
  if (nodeId !== '' && !/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(nodeId)) {
    errors.push(`node_id: expected a UUID, received "${nodeId}"`)
  }
  const dataDir = text('data_dir')
  if (dataDir === '' && !dev) errors.push('data_dir cannot be empty')
  const domain = (key: 'domain' | 'alt_domain') => {
    const name = typedText(text(key))
      .replace(/^\.+|\.+$/g, '')
      .toLowerCase()
    if (/[^\w.-]/.test(name)) {
      warnings.push(
        `${key} must be a name such as "consul", got ${JSON.stringify(text(key))}; resolvers will not send queries for this domain`,
      )
    }
    return name
  }
  return {
    nodeName,
    nodeId: nodeId || undefined,
    nodeMeta: map('node_meta'),
    datacenter,
    domain: domain('domain'),
    alternateDomain: domain('alt_domain'),
    dataDir: dev ? undefined : dataDir,
  }
}

function checkMetadata(meta: Record<string, string>, errors: string[]): void {
  const pairs = Object.entries(meta)
  if (pairs.length > 64) errors.push('node_meta invalid: Node metadata cannot contain more than 64 key/value pairs')
  for (const [key, value] of pairs) {
    const problem = metadataPairError(key, value, false)
    if (problem !== undefined) {
      errors.push(`node_meta invalid: Couldn't load metadata pair ('${key}', '${value}'): ${problem}`)
    }
  }
}
