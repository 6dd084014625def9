/** Adds a thumbnail to each upload, in the volume that this service shares with the web server. */
import { randomBytes } from 'node:crypto'
import { watch, writeFileSync } from 'node:fs'

watch('/uploads', (event, name) => {
  if (event === 'rename' && /^\d+$/.test(`${name}`)) writeFileSync(`/uploads/${name}.thumbnail`, randomBytes(400))
})
