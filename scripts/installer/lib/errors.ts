/** Ends a run with a message for the user. An empty message means that the cause has been printed. */
export class Failure extends Error {
  readonly status: number

  constructor(message: string, status = 1) {
    super(message)
    this.status = status
  }
}

export function fail(message: string): never {
  throw new Failure(message)
}
