// Starts the page, also while the nodes are upgraded one by one: a node of another release answers 404 for this page's
// script and styles, and the next try may reach a node that has them. A plain script whose name never changes, so every
// release has it. It is not deferred, because it sets the theme before anything is drawn.

{
  const colours = [...document.querySelectorAll('meta[name=theme-color]')].map((meta) => [meta, meta.media]);

  /** All colours of the styles follow `color-scheme`. Any other name than `light` and `dark` leaves it to the system. */
  const applyTheme = (name) => {
    const isChosen = name === 'light' || name === 'dark';
    document.documentElement.style.colorScheme = isChosen ? name : '';
    for (const [meta, media] of colours) meta.media = isChosen ? (media.includes(name) ? 'all' : 'not all') : media;
  };

  const applyStoredTheme = () => {
    try {
      applyTheme(localStorage.getItem('madang.theme'));
    } catch {
      // The browser blocks storage. A choice then lasts as long as the page.
    }
  };

  applyStoredTheme();
  // Another tab may choose, also while this page sleeps in the browser's history.
  for (const type of ['storage', 'pageshow']) addEventListener(type, applyStoredTheme);
  addEventListener('theme-chosen', ({ detail }) => applyTheme(detail));
}

{
  const TRIES_MAX = 6;
  const WAIT_MS = 250;
  const { page, chat, ...dictionaries } = document.currentScript.dataset;
  const later = (tries, action) => setTimeout(() => action(tries + 1), WAIT_MS * 2 ** tries);

  const stored = (name) => {
    try {
      return localStorage.getItem(`madang.${name}`);
    } catch {
      return null;
    }
  };

  const loadScript = async (tries) => {
    try {
      // Browsers remember that an address failed.
      await import(`./${page}${tries > 0 ? `?again=${tries}` : ''}`);
    } catch (error) {
      const began = document.querySelector('#app').childElementCount > 0;
      if (began || tries === TRIES_MAX) throw error;
      later(tries, loadScript);
    }
  };

  const loadStyles = (link) => {
    const address = link.href;
    const again = (tries) => {
      link.onerror = () => tries < TRIES_MAX && later(tries, again);
      link.href = `${address}?again=${tries}`;
    };
    again(1);
  };

  // The page's script imports these, but only once it has arrived. js/i18n/index.js chooses the language.
  const tags = [stored('language'), ...navigator.languages];
  const dictionary = tags.map((tag) => dictionaries[tag?.slice(0, 2)]).find(Boolean) ?? dictionaries.en;
  const preload = (link) => document.head.append(Object.assign(document.createElement('link'), link));
  for (const href of [dictionary, stored('token') && chat].filter(Boolean)) preload({ rel: 'modulepreload', href });
  // The login form waits for this answer.
  if (chat && !stored('token')) preload({ rel: 'preload', as: 'fetch', crossOrigin: 'anonymous', href: 'v1/sign-up' });

  document.addEventListener('DOMContentLoaded', () => loadScript(0));
  // Scripts wait for the styles, so a link without any has failed.
  for (const link of document.querySelectorAll('link[rel=stylesheet]'))
    if (!link.sheet?.cssRules.length) loadStyles(link);
}
