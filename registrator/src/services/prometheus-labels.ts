/**
 * Attributes for Prometheus' Consul discovery, from labels as they are written for Docker: `prometheus.io/scrape` and its kin, also
 * with `prometheus-` as in Prometheus' own example. They keep their names, as far as the registry takes them: `prometheus_io_scrape`.
 * One port of the container gets them, and the label that names it is left out: Prometheus asks the port of the instance.
 */
import { typedText, typedTruth } from 'registry/typed-values'
import type { Container, ExposedPort } from '../docker/container.ts'

const pattern = /^prometheus(?:\.io\/|[-_.])(.+)$/
const none: ReadonlyMap<string, string> = new Map()

interface PrometheusAttributes {
  attributesOf: (port: ExposedPort) => ReadonlyMap<string, string>
  /** Labels that have no effect, with the reason. */
  warnings: string[]
}

/** @param ports the container's registered ports */
export function prometheusAttributes(labels: Container['labels'], ports: readonly ExposedPort[]): PrometheusAttributes {
  const attributes = new Map<string, string>()
  let named = ''
  for (const key of Object.keys(labels).sort()) {
    const property = pattern.exec(key)?.[1]
    if (property === 'port') named = typedText(labels[key] as string)
    else if (property !== undefined) attributes.set(key.replace(/[^\w-]/g, '_'), typedText(labels[key] as string))
  }
  const scraped = ports
    .filter(({ containerPort, protocol }) => protocol === 'tcp' && (named === '' || String(containerPort) === named))
    .sort((one, other) => one.containerPort - other.containerPort)[0]
  const isMissed = scraped === undefined && attributes.size > 0 && !isSwitchedOff(labels)
  return {
    attributesOf: ({ containerPort, protocol }) =>
      containerPort === scraped?.containerPort && protocol === scraped.protocol ? attributes : none,
    warnings: isMissed ? [`its Prometheus labels have no effect${missingPort(named)}`] : [],
  }
}

const isSwitchedOff = (labels: Container['labels']) =>
  Object.keys(labels).some(
    (key) => pattern.exec(key)?.[1] === 'scrape' && typedTruth(labels[key] as string).value === false,
  )

const missingPort = (named: string) =>
  named === ''
    ? ', because other hosts cannot reach any of its ports; publish a port, or use the private network'
    : `, because other hosts cannot reach its tcp port ${named}; publish that port`
