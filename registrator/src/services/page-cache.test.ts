import assert from 'node:assert/strict'
import { PageCache } from './page-cache.ts'

describe('Pages', () => {
  it('are awaited until they were fetched, each once; what cannot be had is asked for again only when told to', async () => {
    const asked: string[] = []
    const failures: string[] = []
    const pages = new PageCache(
      async (url) => {
        asked.push(url)
        if (url === 'http://away') throw new Error('nobody there')
        return `page of ${url}`
      },
      (url, error) => failures.push(`${url}: ${error.message}`),
    )
    const read = () => ['http://here', 'http://away'].map(pages.pageOf)
    assert.deepEqual(read(), [undefined, undefined])
    const first = pages.fetchMissing()
    read()
    assert.deepEqual(await Promise.all([first, pages.fetchMissing()]), [true, true])
    assert.deepEqual(read(), ['page of http://here', ''])
    assert.equal(await pages.fetchMissing(), false)
    pages.retry()
    assert.deepEqual(read(), ['page of http://here', ''])
    assert.equal(await pages.fetchMissing(), true)
    assert.deepEqual(asked, ['http://here', 'http://away', 'http://away'])
    assert.deepEqual(failures, ['http://away: nobody there', 'http://away: nobody there'])
  })

  it('go when nobody asks for them any more', async () => {
    const asked: string[] = []
    const fetchPage = async (url: string) => {
      asked.push(url)
      return url
    }
    const pages = new PageCache(fetchPage, () => {})
    const look = async (...urls: string[]) => {
      urls.map(pages.pageOf)
      await pages.fetchMissing()
      urls.map(pages.pageOf)
      await pages.fetchMissing()
    }
    await look('http://a', 'http://b')
    await look('http://b')
    await look('http://a', 'http://b')
    assert.deepEqual(asked, ['http://a', 'http://b', 'http://a'])
  })

  it('the log learns no password from an address', async () => {
    const said: string[] = []
    const url = 'http://me:secret@rack/page?token=secret'
    const pages = new PageCache(
      async () => {
        throw new Error(`credentials in ${url}`)
      },
      (page, error) => said.push(`${page}: ${error.message}`),
    )
    pages.pageOf(url)
    await pages.fetchMissing()
    assert.deepEqual(said, ['http://rack/page: credentials in http://rack/page'])
  })
})
