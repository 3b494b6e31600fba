// A part of the account dialog: saves all that the user is and has said as a file.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { saveFile } from '../../save-file.js';
import { form } from '../shared/form.js';

export function ownDataSection(app) {
  return h(
    'section',
    {},
    h(
      'details',
      { data: { do: 'own-data' } },
      h('summary', {}, t('export.title')),
      form({
        fields: [h('p', {}, t('export.holds'))],
        submit: t('export.save'),
        action: async () => saveFile(await app.ownProfile.allData(), `madang-${app.store.state.me.user}.jsonl`),
      }),
    ),
  );
}
