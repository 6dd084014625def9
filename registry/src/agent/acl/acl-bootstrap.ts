/**
 * Makes the first management token, at the leader. An administrator who has lost it can bootstrap again: the file
 * `acl-bootstrap-reset` in the leader's data directory has to contain the number that the refusal names. The file is
 * looked at here and nowhere else, so that only access to the leader's disk permits it.
 */
import type { AclTokenDefinition } from '../../acl/model.ts'
import { Refused } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import type { Index } from '../../model.ts'
import type { StoreView } from '../../store/view.ts'
import type { Forward } from '../rpc/forward.ts'

const file = 'acl-bootstrap-reset'

export interface AclBootstrapRequest {
  cluster: string
  token: AclTokenDefinition
}

interface AclBootstrapOptions {
  io: Pick<Io, 'disk' | 'log'>
  store: Pick<StoreView, 'acl'>
  forward: Pick<Forward, 'proposeOwn'>
  /** The datacenter from which tokens are copied; absent: they are made here. */
  tokensFrom?: string | undefined
}

export class AclBootstrap {
  readonly #options: AclBootstrapOptions

  constructor(options: AclBootstrapOptions) {
    this.#options = options
  }

  /** May be called again for a token that was made. @throws Refused with the number for the file; as `Forward.proposeAsLeader` */
  async make(token: AclTokenDefinition): Promise<void> {
    const { io, store, forward, tokensFrom } = this.#options
    if (tokensFrom !== undefined) {
      throw new Refused(
        `tokens are replicated from datacenter ${JSON.stringify(tokensFrom)}; bootstrap access control in that datacenter`,
      )
    }
    const { acl } = store
    if (acl.token(token.accessor) !== undefined) return
    const reset = acl.bootstrapped === 0 ? undefined : await this.#permitted()
    const { result } = await forward.proposeOwn({
      type: 'acl.bootstrap',
      token,
      ...(reset !== undefined && { reset }),
    })
    // An earlier copy of this request may have been committed meanwhile.
    if ('error' in result && store.acl.token(token.accessor) !== undefined) return
    if ('error' in result) throw new Refused(result.error)
    if (reset === undefined) return
    io.log('warn', 'acl', 'access control was bootstrapped again; existing management tokens remain valid', { file })
    await io.disk.remove(file)
  }

  /** The number in the reset file. */
  async #permitted(): Promise<Index | undefined> {
    const { disk, log } = this.#options.io
    const bytes = await disk.read(file)
    if (bytes === undefined) return undefined
    let text = ''
    try {
      text = decodeTextFile(bytes, file).trim()
    } catch {
      // Refused like every other text.
    }
    if (/^\d{1,15}$/.test(text)) return Number(text)
    // The log omits the file's content: it may be a misplaced secret.
    log('error', 'acl', `${file} in the data directory must contain only a number`)
    return undefined
  }
}
