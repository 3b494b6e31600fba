// @ts-check
// What the chat and the live chat both do with their link to the element.

/** @import { ElementLink, Link } from './types.js' */

const FONT_FILE = 'product';

/** @param {ElementLink} port */
export function withListeners(port) {
  /** @type {ElementLink['hear'][]} */
  const listeners = [];
  /** @type {Link} */
  const link = Object.assign(port, { listen: listeners.push.bind(listeners) });
  link.hear = (message) => {
    for (const listener of listeners) listener(message);
  };
  return link;
}

/** @param {Link} link */
export function followLook(link) {
  const root = document.documentElement;
  const ownFonts = getComputedStyle(root).fontFamily;

  function apply() {
    const { room, language, scheme, font, colors } = link.settings;
    root.lang = language;
    root.style.colorScheme = scheme;
    root.style.fontFamily = ['emoji', FONT_FILE, font, ownFonts].filter(Boolean).join();
    for (const [name, value] of Object.entries(colors)) root.style.setProperty(`--product-${name}`, value);
    root.classList.toggle('one-room', room !== null);
  }

  link.listen(({ settings, fontFile }) => {
    if (settings) apply();
    if (fontFile)
      new FontFace(FONT_FILE, fontFile).load().then(
        (face) => document.fonts.add(face),
        () => link.tell({ error: { name: 'no_font', message: 'font-src is not the address of a font file' } }),
      );
  });
  apply();
}
