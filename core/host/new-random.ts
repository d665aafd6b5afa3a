/** A source of random numbers that differs in each run. */
import { randomBytes } from 'node:crypto';
import { seededRandom, type Random } from '../base/random.ts';

export const newRandom = (): Random => seededRandom(randomBytes(4).readUInt32LE());
