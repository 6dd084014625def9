import type { Millis } from '../model.js'
export type Fetch = (url: string, init: FetchInit) => FetchResponse | Promise<FetchResponse>
export interface FetchInit {
  method: string
  headers: Record<string, string>
  body?: Body
  duplex?: 'half'
  redirect?: 'manual'
  signal?: AbortSignal
}
export type Body = string | Uint8Array<ArrayBuffer> | ReadableStream<Uint8Array>
export interface FetchResponse {
  status: number
  headers: {
    get(name: string): string | null
  }
  text(): Promise<string>
  readonly body?: AsyncIterable<Uint8Array> | null
}
export interface ClientOptions {
  base: string
  fetch: Fetch
  token?: string | (() => string)
  headers?: Readonly<Record<string, string>>
  datacenter?: string
  stale?: boolean
  timeout?: Millis
  expire?: (after: Millis) => AbortSignal
}
export declare class Unreachable extends Error {
  name: string
}
export declare class UnexpectedAnswer extends Error {
  name: string
  readonly status: number
  readonly text: string
  constructor(status: number, text: string, options?: ErrorOptions)
}
export declare class InvalidName extends UnexpectedAnswer {
  name: string
  constructor(name: string)
}
export interface ApiRequest {
  method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  path: string
  query?: Record<string, string | number | boolean | readonly string[] | undefined>
  body?: Body
  extraTimeout?: Millis
  signal?: AbortSignal
}
export interface ApiResponse {
  status: number
  index: number | undefined
  exactIndex: string | undefined
  hash: string | undefined
  text: string
}
export declare function send(options: ClientOptions, request: ApiRequest): Promise<ApiResponse>
export declare function streamBody(options: ClientOptions, request: ApiRequest): AsyncGenerator<Uint8Array, void>
