import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { prometheusAttributes } from './prometheus-labels.ts'

const tcp = (containerPort: number) => ({ containerPort, protocol: 'tcp' as const })

describe('attributes from labels for Prometheus', () => {
  const of = (labels: Record<string, string>, ...ports: number[]) => {
    const { attributesOf } = prometheusAttributes(labels, ports.map(tcp))
    return ports.map((port) => Object.fromEntries(attributesOf(tcp(port))))
  }

  it('keep their names as far as the registry takes them, and belong to the port that is named', () => {
    const labels = {
      'prometheus.io/scrape': 'true',
      'prometheus.io/port': '9100',
      'prometheus.io/path': '/stats?a=b,c',
      'prometheus.io/scheme': 'https',
      'com.example/scrape': 'true',
    }
    const attributes = {
      prometheus_io_path: '/stats?a=b,c',
      prometheus_io_scheme: 'https',
      prometheus_io_scrape: 'true',
    }
    assert.deepEqual(of(labels, 80, 9100), [{}, attributes])
  })

  it("may be written as in Prometheus' own example; without a port the lowest one has them", () => {
    assert.deepEqual(of({ 'prometheus-job': 'web' }, 9100, 80), [{}, { 'prometheus-job': 'web' }])
  })

  it('belong to no port when the one that is named is not registered', () => {
    assert.deepEqual(of({ 'prometheus.io/scrape': 'true', 'prometheus.io/port': '9100' }, 80), [{}])
  })

  it('are missed with a reason', () => {
    const warnings = (labels: Record<string, string>, ...ports: number[]) =>
      prometheusAttributes(labels, ports.map(tcp)).warnings
    const scrape = { 'prometheus.io/scrape': 'true' }
    const missed = [...warnings({ ...scrape, 'prometheus.io/port': '9100' }, 80), ...warnings(scrape)]
    assert.equal(missed.length, 2)
    matchSnapshot(missed)
    for (const labels of [{}, { 'prometheus.io/scrape': 'false' }]) assert.deepEqual(warnings(labels), [])
    assert.deepEqual(warnings(scrape, 80), [])
  })
})
