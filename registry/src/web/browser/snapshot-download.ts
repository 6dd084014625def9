/** Fetches a snapshot from the API with the secret that was typed, which a link cannot send, and saves it. */

export function listenForSnapshots(): void {
  addEventListener('submit', async (event) => {
    const form = event.target
    if (!(form instanceof HTMLFormElement) || form.id !== 'snapshot') return
    event.preventDefault()
    const { address = '', file = '' } = form.dataset
    const secret = form.querySelector('input')?.value.trim() ?? ''
    form.reset()
    say('Downloading the snapshot…')
    try {
      const response = await fetch(address, { headers: { 'X-Consul-Token': secret }, cache: 'no-store' })
      if (!response.ok) throw new Error(await response.text())
      const href = URL.createObjectURL(await response.blob())
      Object.assign(document.createElement('a'), { href, download: file }).click()
      URL.revokeObjectURL(href)
      say(`The snapshot is being saved as ${file}.`)
    } catch (error) {
      say(`Could not download the snapshot: ${(error as Error).message}`)
    }
  })
}

const say = (text: string) => document.getElementById('snapshot-outcome')?.replaceChildren(text)
