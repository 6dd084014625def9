/** Given to an agent with `--import`: names on its standard error each module of the page and of diagnosis/ that it loads. */
import { registerHooks } from 'node:module'

registerHooks({
  load(url, context, nextLoad) {
    if (/\/src\/(web|diagnosis)\//.test(url)) process.stderr.write(`loaded ${url}\n`)
    return nextLoad(url, context)
  },
})
