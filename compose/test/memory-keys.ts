import type { Client } from 'registry/client'

/** The part of the key/value store that the records of images use, for one writer at a time. */
export function memoryKeys(keys = new Map<string, string>()): Client {
  const kv = {
    text: async (key: string) => keys.get(key),
    get: async (Key: string) => ({ value: keys.has(Key) ? { Key, Value: btoa(keys.get(Key) ?? '') } : undefined }),
    put: async (key: string, text: string) => Boolean(keys.set(key, text)),
    delete: async (key: string) => keys.delete(key),
  }
  return { kv } as unknown as Client
}
