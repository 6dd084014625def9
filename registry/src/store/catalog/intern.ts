/**
 * Interning: rows share equal texts, tag lists and other parts, such as a service's name or `passing`. Each command and each
 * chunk of a snapshot brings its own copies; sharing them halves the number of objects that V8's garbage collector visits.
 */
import type { Check, Service } from '../../model.ts'

/** The most entries of each kind. A full pool is cleared and fills again. */
const knownMax = 16_384
/** The longest text that is interned: longer ones are rarely repeated. */
const lengthMax = 200

const noDefinition = {}

export class InternPool {
  readonly #texts = new Map<string, string>()
  /** Lists and maps of texts, and weights, by their JSON. */
  readonly #structures = new Map<string, object>()

  /** @param row not referenced elsewhere yet: it is modified. @returns the same row, whose parts may be shared with others */
  service(row: Service): Service {
    row.node = this.#text(row.node)
    row.name = this.#text(row.name)
    row.tags = this.#structure(row.tags)
    row.address = this.#text(row.address)
    row.meta = row.meta && this.#structure(row.meta)
    row.weights = this.#structure(row.weights)
    return row
  }

  /** Interns the parts of a check, as `service` does for a service. */
  check(row: Check): Check {
    row.node = this.#text(row.node)
    row.name = this.#text(row.name)
    row.status = this.#text(row.status)
    row.notes = this.#text(row.notes)
    row.type = this.#text(row.type)
    if (row.interval !== undefined) row.interval = this.#text(row.interval)
    if (row.timeout !== undefined) row.timeout = this.#text(row.timeout)
    row.serviceName = this.#text(row.serviceName)
    row.serviceTags = this.#structure(row.serviceTags)
    if (Object.keys(row.definition).length === 0) row.definition = noDefinition
    return row
  }

  #text(text: string): string {
    return text.length > lengthMax ? text : known(this.#texts, text, text)
  }

  #structure<Structure extends object>(value: Structure): Structure {
    const json = JSON.stringify(value)
    return json.length > lengthMax ? value : (known(this.#structures, json, value) as Structure)
  }
}

function known<Value>(all: Map<string, Value>, key: string, value: Value): Value {
  const found = all.get(key)
  if (found !== undefined) return found
  if (all.size >= knownMax) all.clear()
  all.set(key, value)
  return value
}
