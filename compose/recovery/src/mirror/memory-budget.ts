/** Shares the worker's memory among the baselines of all projects. A full heap would end the process, and with it the rounds of every project. */
import { freemem, totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { sizeText } from 'registry/size-text'

export class NoMemoryForFiles extends Error {}

/** The rest of the heap is for the garbage, the passes and the backups. */
const heapShare = 0.55
const hostShare = 0.3
/** The host's other programs may have taken the share. */
const freeMemoryMin = 50e6
/** A project with a smaller part of the limit is not the cause of a shortage. */
const harmlessShare = 0.05

export class MemoryBudget {
  readonly #limit: number
  readonly #used = new Map<string, number>()

  /** @param limit in bytes */
  constructor(limit = Math.min(getHeapStatistics().heap_size_limit * heapShare, hostMemory() * hostShare)) {
    this.#limit = limit
  }

  /** @param bytes all that the project needs now @throws NoMemoryForFiles with a clause that lacks its subject */
  require(project: string, bytes: number): void {
    const isGrowing = bytes > (this.#used.get(project) ?? 0)
    this.#used.set(project, bytes)
    if (!isGrowing || bytes <= this.#limit * harmlessShare) return
    const others = this.#used.values().reduce((sum, each) => sum + each) - bytes
    const spare = freemem() < freeMemoryMin ? bytes - 1 : this.#limit - others
    if (bytes > spare) throw new NoMemoryForFiles(`can spare only ${sizeText(Math.max(0, spare))} of memory`)
  }

  release(project: string): void {
    this.#used.delete(project)
  }
}

const hostMemory = (): number => Math.min(totalmem(), process.constrainedMemory() || Infinity)
