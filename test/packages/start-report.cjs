/** For `node --require`: at the exit, prints to standard error what a program of the npm package has loaded. */
const vm = require('node:vm')

const report = { loaded: 0, compiled: 0 }

vm.Script = class extends vm.Script {
  constructor(text, options) {
    super(text, options)
    report.loaded += text.length
    if (this.cachedDataRejected !== false) report.compiled += text.length
  }
}

process.on('exit', () => console.error(JSON.stringify({ ...report, modules: process.moduleLoadList })))
