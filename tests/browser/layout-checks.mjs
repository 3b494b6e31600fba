// Checks that every view must pass: layout, accessible names, contrast, and the rules of axe-core.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { uncovered, unsqueezed } from './crowding.mjs';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Runs all checks on what the page shows now, and those that see colours in both schemes. */
export async function checkView(person, name, { phone = false } = {}) {
  await fits(person);
  await uncovered(person);
  await unsqueezed(person);
  await usable(person, phone);
  await sound(person);
  for (const colorScheme of ['light', 'dark']) {
    await person.page.emulateMedia({ colorScheme });
    await readable(person);
    await accessible(person);
    await person.shot(`${name}-${colorScheme}`);
  }
}

/** Nothing may overflow the page sideways. Code and tables scroll within their frames. */
export async function fits({ page }) {
  const width = await page.evaluate(() => document.documentElement.clientWidth);
  const out = await page.evaluate(() =>
    [...document.querySelectorAll('#app *, dialog *')]
      .filter((el) => el.checkVisibility() && !el.closest('.sr-only, .icon, .bubble :is(pre, .table) > *'))
      .filter((el) => el.getBoundingClientRect().right > document.documentElement.clientWidth + 1)
      .map((el) => `${el.tagName}.${el.className}`),
  );
  assert.deepEqual(out, [], `sticks out of ${width} px`);
  await stands({ page });
}

/**
 * Only lists may scroll. The browser scrolls any element to show the focused one, and the user could not scroll it
 * back.
 */
export async function stands({ page }) {
  const moved = await page.evaluate(() =>
    [...document.querySelectorAll('*')]
      .filter((el) => el.scrollTop !== 0 && !/auto|scroll/.test(getComputedStyle(el).overflowY))
      .map((el) => `${el.tagName}.${el.className} by ${el.scrollTop} px`),
  );
  assert.deepEqual(moved, []);
}

/** Every control needs an accessible name, and on touch screens a minimum height. */
export async function usable({ page }, phone) {
  const controls = await page
    .locator('button:visible, a[href]:visible, input:visible, textarea:visible, select:visible')
    .evaluateAll((all) =>
      all
        // One may have been hidden since it was found.
        .filter((el) => el.checkVisibility())
        .map((el) => {
          const { height } = el.closest('label')?.getBoundingClientRect() ?? el.getBoundingClientRect();
          const name =
            el.getAttribute('aria-label') ||
            el.textContent.trim() ||
            [...el.querySelectorAll('img')].map((image) => image.alt).join('') ||
            [...(el.labels ?? [])].map((label) => label.textContent).join('');
          return {
            html: el.outerHTML.slice(0, 120),
            name,
            height,
            inText: el.closest('.bubble, .about') !== null && el.tagName === 'A',
          };
        }),
    );
  for (const { html, name, height, inText } of controls) {
    assert.ok(name, `no name: ${html}`);
    if (phone && !inText) assert.ok(height >= 36, `${height} px are too small for a finger: ${html}`);
  }
}

/** Ids are unique, references point to existing elements, and regions and dialogs have names. */
export async function sound({ page }) {
  const faults = await page.evaluate(() => {
    const all = [...document.querySelectorAll('*')];
    const ids = all.map((el) => el.id).filter(Boolean);
    const named = (el) =>
      el.getAttribute('aria-label') || document.getElementById(el.getAttribute('aria-labelledby'))?.textContent;
    const pointers = ['aria-labelledby', 'aria-describedby', 'aria-controls', 'for'];
    const kinds =
      'aside, nav, dialog, [role=log], [role=group], [role=menu], [role=tablist], fieldset:not(:has(legend))';
    return [
      ...ids.filter((id, index) => ids.indexOf(id) !== index).map((id) => `twice: #${id}`),
      ...pointers.flatMap((name) =>
        all
          .filter((el) => el.hasAttribute(name) && !document.getElementById(el.getAttribute(name)))
          .map((el) => `${name} of nothing: ${el.outerHTML.slice(0, 100)}`),
      ),
      ...[...document.querySelectorAll(kinds)]
        .filter((el) => !named(el))
        .map((el) => `no name: ${el.outerHTML.slice(0, 100)}`),
      ...all.filter((el) => el.tabIndex > 0).map((el) => `out of order: ${el.outerHTML.slice(0, 100)}`),
      ...[...document.querySelectorAll('svg:not([aria-hidden=true])')].map(() => 'a drawing without aria-hidden'),
    ];
  });
  assert.deepEqual(faults, []);
}

/** What axe-core finds with all its rules: nothing. */
export async function accessible({ page }) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(AXE);
  // All rules run. Describing each element that passes, and sending that here, would take as long again.
  const violations = await page.evaluate(
    async () => (await window.axe.run({ resultTypes: ['violations'] })).violations,
  );
  const found = violations.flatMap(({ id, help, nodes }) => nodes.map(({ target }) => `${id}: ${help}: ${target}`));
  assert.deepEqual(found, []);
}

/** The contrast of text is at least 4.5 to 1, or 3 to 1 for large text (WCAG 2.1, level AA). */
export async function readable({ page }) {
  const pale = await page.evaluate(() => {
    const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
    const known = new Map();
    const rgba = (colour) => {
      if (!known.has(colour)) known.set(colour, drawn(colour));
      return known.get(colour);
    };
    const drawn = (colour) => {
      canvas.clearRect(0, 0, 1, 1);
      canvas.fillStyle = colour;
      canvas.fillRect(0, 0, 1, 1);
      return [...canvas.getImageData(0, 0, 1, 1).data].map((part, index) => (index === 3 ? part / 255 : part));
    };
    const over = (top, below) => top.slice(0, 3).map((part, index) => part * top[3] + below[index] * (1 - top[3]));
    const ground = (el) => {
      const layers = [];
      for (let at = el; at; at = at.parentElement) layers.push(rgba(getComputedStyle(at).backgroundColor));
      return layers
        .reverse()
        .reduce((below, top) => over(top, below), rgba(getComputedStyle(document.body).backgroundColor));
    };
    const light = (colour) => {
      const [r, g, b] = colour.map((part) =>
        part / 255 <= 0.04045 ? part / 255 / 12.92 : ((part / 255 + 0.055) / 1.055) ** 2.4,
      );
      return 0.2126 * r + 0.7152 * g + 0.0722 * b;
    };
    const within = [...document.querySelectorAll('dialog[open], [aria-modal]')].at(-1) ?? document.body;
    const walker = document.createTreeWalker(within, NodeFilter.SHOW_TEXT);
    const found = [];
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const el = node.parentElement;
      if (
        node.data.trim() === '' ||
        !el.checkVisibility({ opacityProperty: true }) ||
        el.closest('.sr-only, option, [aria-disabled=true], :disabled, noscript, script')
      )
        continue;
      const { color, fontSize, fontWeight } = getComputedStyle(el);
      const below = ground(el);
      const [high, low] = [light(over(rgba(color), below)), light(below)].sort((a, b) => b - a);
      const ratio = (high + 0.05) / (low + 0.05);
      const large = parseFloat(fontSize) >= 24 || (parseFloat(fontSize) >= 18.6 && Number(fontWeight) >= 700);
      if (ratio < (large ? 3 : 4.5))
        found.push(`${ratio.toFixed(2)}: ${node.data.trim().slice(0, 30)} (${el.className || el.tagName})`);
    }
    return [...new Set(found)];
  });
  assert.deepEqual(pale, []);
}
