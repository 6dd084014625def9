/** The registrator's metrics, and their output in Prometheus' text format 0.0.4. */
import type { Millis } from 'registry/model'
import type { Step } from './sync/plan.ts'

type Operation = Step['kind']

export class Metrics {
  events = 0
  /** Event streams that ended unexpectedly. */
  streamEnds = 0
  /** Number of reconciliations, and their total time. */
  reconciliations = 0
  reconcileTime: Millis = 0
  readonly #writes = new Map<string, number>()
  services = 0
  containers = 0
  /** Time of the last reconciliation without a failure; undefined: none yet. */
  inSyncAt: Millis | undefined
  /** Time when engine and registry last answered, including rejected changes; undefined: never. */
  answeredAt: Millis | undefined

  countWrite(operation: Operation, outcome: 'done' | 'failed'): void {
    const key = `operation="${operation}",outcome="${outcome}"`
    this.#writes.set(key, (this.#writes.get(key) ?? 0) + 1)
  }

  /** @param labels added to each sample, like `engine="host1"`; '' for none */
  samples(now: Millis, labels: string): Sample[] {
    const since = this.inSyncAt === undefined ? Number.POSITIVE_INFINITY : (now - this.inSyncAt) / 1000
    const plain = (name: string, kind: Sample['kind'], help: string, value: number): Sample => ({
      name,
      kind,
      help,
      values: [[labels, value]],
    })
    return [
      plain('registrator_events_total', 'counter', 'Container events received from Docker.', this.events),
      plain(
        'registrator_event_reconnects_total',
        'counter',
        'Reconnections to the Docker event stream.',
        this.streamEnds,
      ),
      plain(
        'registrator_reconcile_total',
        'counter',
        'Reconciliations between Docker and the agent.',
        this.reconciliations,
      ),
      plain(
        'registrator_reconcile_seconds_total',
        'counter',
        'Total time spent on reconciliations, in seconds.',
        this.reconcileTime / 1000,
      ),
      plain(
        'registrator_containers',
        'gauge',
        'Containers on the Docker daemon, including stopped containers.',
        this.containers,
      ),
      plain('registrator_services', 'gauge', 'Services that should be registered for the containers.', this.services),
      plain('registrator_seconds_since_right', 'gauge', 'Seconds since the agent was last in sync with Docker.', since),
      {
        name: 'registrator_registry_writes_total',
        kind: 'counter',
        help: 'Write requests sent to the agent.',
        values: [...this.#writes].map(([key, value]) => [labels === '' ? key : `${labels},${key}`, value]),
      },
    ]
  }
}

interface Sample {
  name: string
  kind: 'counter' | 'gauge'
  help: string
  values: [labels: string, value: number][]
}

/** Merges samples of several engines with the same name under one header. */
export function prometheusText(samples: readonly Sample[]): string {
  const byName = new Map<string, Sample>()
  for (const sample of samples) {
    const first = byName.get(sample.name)
    if (first === undefined) byName.set(sample.name, { ...sample, values: [...sample.values] })
    else first.values.push(...sample.values)
  }
  const number = (value: number) => (value === Number.POSITIVE_INFINITY ? '+Inf' : String(value))
  const lines = [...byName.values()].flatMap(({ name, kind, help, values }) => [
    `# HELP ${name} ${help}`,
    `# TYPE ${name} ${kind}`,
    ...values.map(([labels, value]) => `${name}${labels === '' ? '' : `{${labels}}`} ${number(value)}`),
  ])
  return `${lines.join('\n')}\n`
}
