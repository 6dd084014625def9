import type { Millis } from '../model.js'
import type { Notice } from './notices.js'
export interface Condition extends Pick<Notice, 'kind'>, Partial<Omit<Notice, 'kind' | 'since'>> {
  gracePeriod?: Millis
}
export declare class NoticeDebouncer {
  constructor(gracePeriod: Millis)
  update(conditions: readonly Condition[], now: Millis, wall: Millis): Notice[]
}
