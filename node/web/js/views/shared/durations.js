// @ts-check
// How long a link, a ban or a suspension lasts.

import { fullTime, t } from '../../i18n/index.js';
import { selectField } from './form.js';

const HOUR_MS = 3_600_000;
export const SPANS = { hour: HOUR_MS, day: 24 * HOUR_MS, week: 168 * HOUR_MS, forever: null };

/**
 * The protocol writes "without end" as the largest time.
 * @type {(until_ms: number, endless?: string) => string}
 */
export const untilText = (until_ms, endless = t('duration.forever')) =>
  until_ms && until_ms < Number.MAX_SAFE_INTEGER ? t('duration.until', { time: fullTime(until_ms) }) : endless;

/** @type {(label: string, name: string, spans: (keyof typeof SPANS)[]) => { el: HTMLElement, read(): object }} */
export function durationField(label, name, spans) {
  const options = spans.map((span) => [span, t(`duration.${span}`)]);
  const { el, input } = selectField(label, name, options);
  const fields = spans.map((span) => (span === 'forever' ? {} : { for_ms: SPANS[span] }));
  return { el, read: () => fields[input.selectedIndex] ?? {} };
}
