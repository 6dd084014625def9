#!/usr/bin/env node
process.env.ROLLCALL_PLUGIN = __filename
require('../launcher.cjs')('docker-rollcall')
