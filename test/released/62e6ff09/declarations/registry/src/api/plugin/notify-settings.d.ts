export declare const notifySettingsFile = 'notify.json'
export declare const notifyResultFile = 'notify-result.json'
export declare const webhookFormats: readonly ['json', 'ntfy', 'slack']
export type WebhookFormat = (typeof webhookFormats)[number]
export interface NotifySettings {
  version: number
  url: string
  webhookFormat: WebhookFormat
  heartbeatUrl: string
  trial?: Omit<NotifySettings, 'version' | 'trial'> | undefined
}
export interface NotifyResult {
  version: number
  failure: string
}
export declare const isWebhookUrl: (text: string) => boolean
export declare const notifyFileText: (value: NotifySettings | NotifyResult) => string
export declare const parseNotifySettings: (text: string) => NotifySettings | undefined
export declare const parseNotifyResult: (text: string) => NotifyResult | undefined
