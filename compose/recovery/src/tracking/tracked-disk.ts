/** Examines the file system of a place, and tells why that file system cannot be tracked. Only what the tests cover is tracked. */
import fs from 'node:fs'
import { basename } from 'node:path'
import type { Place } from '../moves/survey.ts'
import { blockSize } from '../trees/block-sums.ts'
import { kernelDeviceOf } from './trace-instance.ts'

export interface TrackedDisk {
  /** The kernel's number for the device. */
  device: number
  /** `MAJOR:MINOR` of the queue for writeback, which the partitions of a disk share. */
  queueName: string
  /** The same as a number. */
  queue: number
  /** A directory on the file system in which entries with the name `.rollcall-*` are no data. A path in this container. */
  scratchParent: string
}

/** The message is a clause in lower case. */
export class Obstacle extends Error {}

export const O_TMPFILE = 0o20000000 | fs.constants.O_DIRECTORY
const sectorSize = 512

/** Touches no disk. @returns a clause, or '' */
export function obstacleOfPlace({ path, fileSystem, mountsBelow }: Place): string {
  if (fileSystem !== 'ext4') return `${path} is on ${fileSystem || 'an unknown file system'}, not on ext4`
  return mountsBelow.length > 0 ? `another file system is mounted at ${mountsBelow[0]}` : ''
}

/** @param directory the recovery directory @throws Obstacle */
export function trackedDiskOf(place: Place, root: string, directory: string): TrackedDisk {
  const major = (place.device >>> 8) & 0xfff
  const minor = (place.device & 0xff) | ((place.device >>> 12) & 0xfff00)
  const blockDevice = fs.realpathSync(`/sys/dev/block/${major}:${minor}`)
  const wholeDisk = fs.existsSync(`${blockDevice}/partition`) ? `${blockDevice}/..` : blockDevice
  const options = fs.readFileSync(`/proc/fs/ext4/${basename(blockDevice)}/options`, 'latin1').split('\n')
  const subject = `the file system at ${place.mountPoint}`
  const { bsize } = fs.statfsSync(root + place.existing)
  if (bsize !== blockSize) throw new Obstacle(`${subject} has blocks of ${bsize} bytes, not of ${blockSize}`)
  if (options.includes('data=journal')) throw new Obstacle(`${subject} is mounted with data=journal`)
  // Without an option, each file can choose DAX.
  if (fs.readFileSync(`${wholeDisk}/queue/dax`, 'latin1') === '1\n' && !options.includes('dax=never'))
    throw new Obstacle(`${subject} can bypass the page cache (DAX)`)
  const scratchParent = [directory, root + place.mountPoint].find((path) => {
    const stats = fs.statSync(path)
    return stats.isDirectory() && stats.dev === place.device
  })
  if (scratchParent === undefined) throw new Obstacle(`${subject} has no directory for a self-test`)
  const queueName = basename(fs.realpathSync(`${wholeDisk}/bdi`))
  const [queueMajor = 0, queueMinor = 0] = queueName.split(':').map(Number)
  const queue = kernelDeviceOf(queueMajor, queueMinor)
  return { device: kernelDeviceOf(major, minor), queueName, queue, scratchParent }
}

/** Opens a file of one byte that has no name, and so cannot be left behind. @throws Obstacle */
export function openScratchFile({ scratchParent }: TrackedDisk, place: Place): { descriptor: number; inode: number } {
  const descriptor = fs.openSync(scratchParent, O_TMPFILE | fs.constants.O_RDWR, 0o600)
  try {
    fs.writeSync(descriptor, '.', 0)
    const { blocks, ino } = fs.fstatSync(descriptor)
    if (blocks * sectorSize < blockSize)
      throw new Obstacle(`the file system at ${place.mountPoint} keeps small files in their inodes (inline_data)`)
    return { descriptor, inode: ino }
  } catch (error) {
    fs.closeSync(descriptor)
    throw error
  }
}
