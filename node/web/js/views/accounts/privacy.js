// Privacy settings: private reading, and hiding from search.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { switchRow } from '../shared/form.js';
import { drawLate } from '../shared/late.js';

export function privacySection(app) {
  const body = h('div', { class: 'switches' });
  const set = (fields) => app.call('set_privacy', fields);
  drawLate(body, async () => {
    const { private_reading, findable } = await app.call('privacy');
    return [
      switchRow(
        t('privacy.reading'),
        private_reading,
        (on) => set({ private_reading: on }),
        { name: 'private_reading' },
        t('privacy.readingHint'),
      ),
      switchRow(
        t('privacy.hidden'),
        !findable,
        (on) => set({ findable: !on }),
        { name: 'hidden' },
        t('privacy.hiddenHint'),
      ),
    ];
  });
  return h('section', {}, h('h3', {}, t('privacy.title')), body);
}
