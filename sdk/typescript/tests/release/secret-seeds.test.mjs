// Longer schedules of faults in a secret room, and weeks of five people, with new seeds. MADANG_SECRET_SEED repeats one.

import { randomInt } from 'node:crypto';
import { test } from '../../../../tests/browser/harness.mjs';
import { runSchedule } from '../secret-schedule.mjs';
import { runWeek } from './secret-week.mjs';

const { MADANG_SECRET_SEED } = process.env;
const seeds = MADANG_SECRET_SEED ? [Number(MADANG_SECRET_SEED)] : Array.from({ length: 4 }, () => randomInt(2 ** 31));

for (const seed of seeds) test(`a secret room keeps its promises under seed ${seed}`, (t) => runSchedule(t, seed, 2));

for (const seed of MADANG_SECRET_SEED ? seeds : [1, seeds[0]])
  test(`in the week of seed ${seed} each message is read or its sender is told, and no history is lost`, (t) =>
    runWeek(t, seed));
