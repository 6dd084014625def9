/**
 * Polls until the answer is something (not undefined, null or false), and gives it. Waits for a state, whatever time that
 * takes within reason; the error says what was waited for and what was seen last.
 */
export async function until<T>(what: string, probe: () => Promise<T> | T, within = 90_000): Promise<NonNullable<T>> {
  const began = performance.now()
  let last: unknown
  for (;;) {
    try {
      const found = await probe()
      if (found !== undefined && found !== null && (found as unknown) !== false) return found
      last = found
    } catch (error) {
      last = error
    }
    const waited = performance.now() - began
    if (waited >= within) throw new Error(`waited ${within} ms for ${what}; last seen: ${String(last)}`)
    // Polls back off: each takes processor time from the work that is awaited.
    await new Promise((again) => setTimeout(again, Math.min(10 + waited / 10, 100)))
  }
}
