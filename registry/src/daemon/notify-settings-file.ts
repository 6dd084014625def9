/** Follows the file that `docker rollcall notify` writes into the data directory, and confirms each version. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type NotifySettings,
  notifyFileText,
  notifyResultFile,
  notifySettingsFile,
  parseNotifyResult,
  parseNotifySettings,
} from '../api/plugin/notify-settings.ts'
import type { Io } from '../io/io.ts'

interface SettingsListener {
  log: Io['log']
  onChange(): void
  /** @returns why a URL does not work, or '' */
  tryUrls(trial: NonNullable<NotifySettings['trial']>): Promise<string>
}

export class NotifySettingsFile {
  settings: NotifySettings | undefined
  readonly #directory: string
  readonly #listener: SettingsListener
  #text: string | undefined
  #lastFailure = ''

  constructor(directory: string, listener: SettingsListener) {
    this.#directory = directory
    this.#listener = listener
  }

  /** An unusable file leaves the settings unchanged. Calls must not overlap. Never fails. */
  async refresh(): Promise<void> {
    try {
      await this.#apply(await this.#read(notifySettingsFile))
      this.#lastFailure = ''
    } catch (error) {
      const { message } = error as Error
      if (message !== this.#lastFailure)
        this.#listener.log(
          'error',
          'agent',
          `cannot apply ${notifySettingsFile}: ${message}; run "docker rollcall notify" again`,
        )
      this.#lastFailure = message
    }
  }

  async #apply(text: string | undefined): Promise<void> {
    if (text === this.#text) return
    this.#text = text
    const settings = text === undefined ? undefined : parseNotifySettings(text)
    if (text !== undefined && settings === undefined) throw new Error('the file is damaged or has a newer format')
    this.settings = settings
    this.#listener.onChange()
    // A restart must not repeat the trial.
    if (!settings || parseNotifyResult((await this.#read(notifyResultFile)) ?? '')?.version === settings.version) return
    const failure = settings.trial ? await this.#listener.tryUrls(settings.trial) : ''
    await writeFile(join(this.#directory, notifyResultFile), notifyFileText({ version: settings.version, failure }), {
      mode: 0o600,
    })
  }

  #read(name: string): Promise<string | undefined> {
    return readFile(join(this.#directory, name), 'utf8').catch((error) =>
      error.code === 'ENOENT' ? undefined : Promise.reject(error),
    )
  }
}
