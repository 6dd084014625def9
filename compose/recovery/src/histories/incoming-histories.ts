/** The receiver's side: takes over the histories of the repositories that this host receives. */
import { type DataSet, dataSetNamed } from 'rollcall-core/model/backups/recovery-plan'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { hostPasswordsOf } from '../host/repositories.ts'
import { importHistory } from './history-import.ts'
import { type HistoryRequest, listenForRequests, type Transfer } from './history-protocol.ts'

interface ReceiverRole {
  receivesBackups(): boolean
  isHomeOf(set: DataSet): boolean
  /** Whether this host lacks the room for the project's uploads. */
  refuses(project: string): boolean
}

export class IncomingHistories {
  readonly #context: RecoveryContext
  readonly #role: ReceiverRole
  readonly #queues = new SerialQueues()
  /** The imports that run or wait, with the names of their repositories. */
  readonly #imports = new Map<AbortController, string>()
  #isListening = false

  constructor(context: RecoveryContext, role: ReceiverRole) {
    this.#context = context
    this.#role = role
  }

  /** Call whenever the roles may have changed. */
  async follow(): Promise<void> {
    for (const [controller, name] of this.#imports) if (!this.#setOf(name)) controller.abort(this.#refusalOf(name))
    if (this.#isListening || !this.#role.receivesBackups()) return
    this.#isListening = true
    await listenForRequests(this.#context, (request, transfer) => this.#serve(request, transfer)).catch((error) => {
      this.#isListening = false
      throw error
    })
  }

  async #serve({ name, holder, server, bytes, offer }: HistoryRequest, transfer: Transfer): Promise<void> {
    const context = this.#context
    const receivedAt = context.now()
    const set = this.#setOf(name)
    if (set === undefined) throw this.#refusalOf(name)
    const source = {
      title: holder,
      url: `rest:http://${server.address}:${server.port}/${name}/`,
      ...hostPasswordsOf(context),
      environment: { RESTIC_REST_USERNAME: name, RESTIC_REST_PASSWORD: server.secret },
    }
    const controller = new AbortController()
    const signal = AbortSignal.any([transfer.signal, controller.signal])
    this.#imports.set(controller, name)
    try {
      await this.#queues.run(name, () => {
        signal.throwIfAborted()
        const refusesUploads = (): boolean => this.#role.refuses(set.project)
        const request = { ...transfer, set, source, bytes, offer, receivedAt, refusesUploads, signal }
        return importHistory(context, request)
      })
      signal.throwIfAborted()
      context.log('info', `copied and verified the history of ${name} from ${holder}`)
    } finally {
      this.#imports.delete(controller)
    }
  }

  #setOf(name: string): DataSet | undefined {
    const set = dataSetNamed(name)
    return set && this.#role.isHomeOf(set) ? set : undefined
  }

  #refusalOf(name: string): Error {
    return new Error(`${this.#context.host} does not receive the backups of ${name}. Run "docker rollcall protect"`)
  }
}
