import assert from 'node:assert/strict'
import { serviceName, servicesInFiles } from './service-files.ts'

describe('services on standard input', () => {
  const read = (text: string) =>
    servicesInFiles({ args: ['-'], err: () => {}, readBytes: async () => Buffer.from(text) })

  it('are read as JSON or HCL', async () => {
    assert.deepEqual((await read('{"service": {"name": "web"}}'))?.map(serviceName), ['web'])
    assert.deepEqual((await read('service { name = "web" }'))?.map(serviceName), ['web'])
  })

  it('are a mistake when there are none', async () => {
    assert.equal(await read(''), undefined)
  })
})
