export declare class InvalidConnection extends Error {
  name: string
}
