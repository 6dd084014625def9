/**
 * An application that writes each upload slowly, and then renames and deletes it. A row is an empty file in the second directory, with the
 * name of its upload. The application adds a row after its file, and deletes a row before its file.
 *
 * Usage: uploading-application.ts UPLOADS ROWS. The name of an upload is `FOLDER-NUMBER`, and its content repeats `NUMBER` in 4,000 lines.
 */
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'

const [uploads = '', rows = ''] = process.argv.slice(2)
/** A shorter life could fall between the two passes of a backup. */
const lifeMin = 2000
const stored: { name: string; number: number; at: number }[] = []
let count = 0

const pathOf = (name: string): string => `${uploads}/${name.replace('-', '/')}`

function provideFolder(folder: string): string {
  fs.mkdirSync(`${uploads}/${folder}`, { recursive: true })
  return folder
}

async function upload(): Promise<void> {
  const number = count++
  const name = `${provideFolder(`new${Math.floor(number / 50)}`)}-${number}`
  const target = number % 2 === 0 ? pathOf(name) : `${pathOf(name)}.part`
  for (let part = 0; part < 4; part++) {
    fs.appendFileSync(target, `${number}\n`.repeat(1000))
    await pause(Math.random() * 100)
  }
  fs.renameSync(target, pathOf(name))
  fs.writeFileSync(`${rows}/${name}`, '')
  stored.push({ name, number, at: performance.now() })
}

function renameOrDelete(): void {
  while (stored[0] && performance.now() - stored[0].at > lifeMin) {
    const { name, number } = stored.shift()!
    fs.unlinkSync(`${rows}/${name}`)
    if (name.startsWith('new')) {
      const renamed = `${provideFolder(`old${number % 7}`)}-${number}`
      fs.renameSync(pathOf(name), pathOf(renamed))
      fs.writeFileSync(`${rows}/${renamed}`, '')
      stored.push({ name: renamed, number, at: performance.now() })
    } else fs.unlinkSync(pathOf(name))
  }
}

async function uploadForever(): Promise<void> {
  for (;;) await upload()
}

setInterval(renameOrDelete, 10)
for (let user = 0; user < 8; user++) void uploadForever()
