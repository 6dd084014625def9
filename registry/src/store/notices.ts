/** The notices of all hosts, and whether ports of containers get a check by default. */
import { type Notice, noticeFactsMax, noticesMax, noticeTextMax } from '../api/notices.ts'
import type { NodeName } from '../model.ts'
import {
  expectBoolean,
  expectFew,
  expectIndex,
  expectList,
  expectRecord,
  expectShortText,
  expectText,
  type Fields,
} from './command-validation.ts'
import { caseFolded } from './table.ts'

/** The most sources of notices per node. */
export const sourcesMax = 20

/** All notices of one source on a host. Never empty in the state. */
export interface NoticeList {
  node: NodeName
  source: string
  notices: readonly Notice[]
}

export type NoticeCommand = ({ type: 'notices.set' } & NoticeList) | { type: 'defaultChecks.set'; isOn: boolean }

export function withNoticeList(lists: readonly NoticeList[], { node, source, notices }: NoticeList): NoticeList[] {
  const isOfNode = (list: NoticeList) => caseFolded(list.node) === caseFolded(node)
  const others = lists.filter((list) => !isOfNode(list) || list.source !== source)
  const hasRoom = others.filter(isOfNode).length < sourcesMax
  return notices.length > 0 && hasRoom ? [...others, { node, source, notices }] : others
}

export const noticeShapes: Readonly<Record<NoticeCommand['type'], (command: Fields) => void>> = {
  'notices.set': ({ node, source, notices }) => {
    expectText(node, 'node')
    expectShortText(source, 'source', noticeTextMax)
    for (const each of expectFew(expectList(notices, 'notices'), noticesMax, 'notices')) {
      const notice = expectRecord(each, 'notice')
      for (const field of ['kind', 'subject', 'service', 'reason']) expectShortText(notice[field], field, noticeTextMax)
      expectIndex(notice.since, 'since')
      const facts = expectFew(Object.entries(expectRecord(notice.facts, 'facts')), noticeFactsMax, 'facts')
      for (const text of facts.flat()) expectShortText(text, 'facts', noticeTextMax)
    }
  },
  'defaultChecks.set': ({ isOn }) => expectBoolean(isOn, 'isOn'),
}
