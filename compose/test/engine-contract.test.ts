import { engineContract } from './engine-contract.ts'
import { EngineDouble } from './engine-double.ts'
import { SimulatedClock } from './simulated-clock.ts'

describe('the engine double', () => engineContract(() => new EngineDouble('host1', new SimulatedClock()).engine(false)))
