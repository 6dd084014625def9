/** Shows a notice while the agent does not answer, and greys out the page's content, with its age. */
import { ageText } from '../../lib/age.ts'

/** Longest wait for the next page. After that, the browser only saved a file, or the user chose to stay. */
const leavingMax = 2_000

export class ConnectionNotice {
  /** The page itself came from the agent. */
  #heardAt = Date.now()
  #state: 'connecting' | 'live' | 'lost' = 'connecting'
  #leftAt = Number.NEGATIVE_INFINITY

  constructor() {
    // Leaving the page ends the stream; that is not a lost connection.
    addEventListener('beforeunload', () => {
      this.#leftAt = Date.now()
    })
  }

  lose(): void {
    if (Date.now() - this.#leftAt < leavingMax) return
    this.#state = 'lost'
    this.write()
  }

  restore(): void {
    this.#heardAt = Date.now()
    this.#state = 'live'
    this.write()
  }

  write(): void {
    const notice = document.getElementById('lost')
    const live = document.getElementById('connection')
    if (notice === null || live === null) return
    const isLost = this.#state === 'lost'
    live.textContent = isLost ? 'Not connected · ' : this.#state === 'live' ? 'Live · ' : ''
    document.documentElement.classList.toggle('lost', isLost)
    notice.hidden = !isLost
    const age = notice.querySelector('.age')
    if (age !== null && isLost) age.textContent = ageText(Date.now() - this.#heardAt)
  }
}
