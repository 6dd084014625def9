/** `/v1/rollcall/notify/test`: whether messages about problems reach their receiver. */
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { json, text } from '../../response.ts'
import { operatorWrite } from '../operator.ts'

export const notificationEndpoints: Endpoints = {
  'PUT /v1/rollcall/notify/test': {
    summary: 'Sends a test notification.',
    ...operatorWrite,
    answer: sendTest,
  },
}

async function sendTest(call: EndpointCall) {
  const answer = await call.services.testNotification?.()
  return answer
    ? json(call, { Status: answer.status, Answer: answer.text })
    : text(500, 'notifications are disabled on this agent')
}
