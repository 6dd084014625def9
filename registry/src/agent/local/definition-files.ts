/**
 * Definitions by id, services or checks, and their files: one JSON document each in a folder of the data directory. File
 * names are numbers, since ids are free text. Definitions of the configuration are listed here, too, and have no file. Each has the
 * key of the token that it was registered with: in its file, and in no definition, so that it is never shown.
 */
import { Corrupt } from '../../errors.ts'
import type { Disk } from '../../io/io.ts'
import { loadWithSecret, saveJson } from '../storage/json-file.ts'

interface Entry<T> {
  /** The number of the definition's file; undefined: defined by the configuration. */
  file: number | undefined
  definition: T
  /** The key of the registering token; '' for none. */
  tokenKey: string
}

export class DefinitionFiles<T extends { id: string }> {
  readonly #disk: Disk
  readonly #folder: string
  readonly #entries = new Map<string, Entry<T>>()
  /**
   * Files whose last write or removal failed, by id. It may have happened nevertheless, and would count at the next start:
   * until a later one succeeds, the file is written or removed again even if nothing changed.
   */
  readonly #uncertainFiles = new Map<string, number>()
  #nextFile = 1

  private constructor(disk: Disk, folder: string) {
    this.#disk = disk
    this.#folder = folder
  }

  /** @throws Corrupt, TooNew */
  static async load<T extends { id: string }>(
    disk: Disk,
    folder: string,
    isValid: (value: unknown) => value is T,
  ): Promise<DefinitionFiles<T>> {
    const files = new DefinitionFiles<T>(disk, folder)
    const numbers = (await disk.list(folder)).flatMap((name) => /^(\d+)\.json$/.exec(name)?.[1] ?? []).map(Number)
    for (const file of numbers.sort((a, b) => a - b)) {
      const { document: definition, secret: tokenKey } = await loadWithSecret(disk, files.#path(file))
      if (!isValid(definition)) {
        throw new Corrupt(
          `${files.#path(file)} in the data directory does not contain a registration; restore or delete the file`,
        )
      }
      files.#entries.set(definition.id, { file, definition, tokenKey })
      files.#nextFile = file + 1
    }
    return files
  }

  /** The definitions, in the order of their registration. */
  list(): T[] {
    return [...this.#entries.values()].map(({ definition }) => definition)
  }

  get(id: string): T | undefined {
    return this.#entries.get(id)?.definition
  }

  /** The key of the token that the definition was registered with; '' for none. */
  tokenKeyOf(id: string): string {
    return this.#entries.get(id)?.tokenKey ?? ''
  }

  has(id: string): boolean {
    return this.#entries.has(id)
  }

  /** Whether the configuration defines it. */
  isConfigured(id: string): boolean {
    const entry = this.#entries.get(id)
    return entry !== undefined && entry.file === undefined
  }

  /** Replaces any definition of this id, and its file, by one of the configuration. */
  async configure(definition: T, tokenKey = ''): Promise<void> {
    await this.remove(definition.id)
    this.#entries.set(definition.id, { file: undefined, definition, tokenKey })
  }

  /** Lists the definition once it is on disk. */
  async save(definition: T, tokenKey = ''): Promise<void> {
    const { id } = definition
    const entry = this.#entries.get(id)
    const isOnDisk = entry?.file !== undefined && !this.#uncertainFiles.has(id)
    const isSame = entry?.tokenKey === tokenKey && JSON.stringify(entry.definition) === JSON.stringify(definition)
    if (isOnDisk && isSame) return
    const file = this.#fileOf(id)
    await this.#write(file, definition, tokenKey)
    this.#entries.set(id, { file, definition, tokenKey })
  }

  /** Lists the definition at once. Returns how to write it to disk; if that fails, call `rollBack`. */
  add(definition: T, tokenKey = ''): () => Promise<void> {
    const file = this.#fileOf(definition.id)
    this.#entries.set(definition.id, { file, definition, tokenKey })
    return () => this.#write(file, definition, tokenKey)
  }

  /** Undoes `add`. The file may be there or not. */
  rollBack(id: string): void {
    this.#uncertainFiles.set(id, this.#fileOf(id))
    this.#entries.delete(id)
  }

  /** Unlists the definition once its file is gone. */
  async remove(id: string): Promise<void> {
    const file = this.#entries.get(id)?.file ?? this.#uncertainFiles.get(id)
    if (file !== undefined) {
      this.#uncertainFiles.set(id, file)
      await this.#disk.remove(this.#path(file))
      await this.#disk.syncFolder(this.#folder)
      this.#uncertainFiles.delete(id)
    }
    this.#entries.delete(id)
  }

  async #write(file: number, definition: T, tokenKey: string): Promise<void> {
    this.#uncertainFiles.set(definition.id, file)
    await saveJson(this.#disk, this.#path(file), definition, tokenKey)
    this.#uncertainFiles.delete(definition.id)
  }

  #fileOf(id: string): number {
    return this.#entries.get(id)?.file ?? this.#uncertainFiles.get(id) ?? this.#nextFile++
  }

  #path(file: number): string {
    return `${this.#folder}/${file}.json`
  }
}
