/** Long work as a generator, which yields wherever the work can pause. `TimeSlice.run` runs the steps without blocking the event loop. */
export type Steps<Result = void> = Generator<undefined, Result, undefined>

/** Like `map`, with one step for each item. */
export function* mapSteps<Item, Result>(items: Iterable<Item>, toResult: (item: Item) => Result): Steps<Result[]> {
  const results: Result[] = []
  for (const item of items) {
    results.push(toResult(item))
    yield
  }
  return results
}
