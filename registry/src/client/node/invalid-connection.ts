/** A flag, a variable or a file that no connection can be made with. The messages are Consul's, where it has one. */
export class InvalidConnection extends Error {
  override name = 'InvalidConnection'
}
