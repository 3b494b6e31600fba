// @ts-check
// Builds the manual with mdBook into a new folder: node deploy/manual-site.mjs FOLDER
//
// The pages and pictures keep their paths, so each link works in the repository and in the site. Any other file to
// which a page links becomes a page too, `FILE.html`, since a browser would download it or show it without a style.

import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, extname, join, resolve } from 'node:path';

const ROOT = dirname(import.meta.dirname);
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'madang');
const SETTINGS = 'docs/madang.toml';
const STYLE = 'deploy/manual-site.css';
/** Code, which stays as it is, or else the path of a link or a picture. */
const CODE_OR_LINK = /```[\s\S]*?```|`.*?`|(?<=\]\(|src=")([\w./-]+)(?=[#)"])/g;
const env = { ...process.env, PATH: `${process.env.PATH}:${CACHE}/mdbook/bin` };

/** @param {string} path */
const read = (path) => readFileSync(join(ROOT, path), 'utf8');

/** @param {string} path */
const isFolder = (path) => statSync(join(ROOT, path)).isDirectory();

/**
 * The path, in the site's sources, of what shows a file.
 * @param {string} path
 */
const shownAt = (path) => (/\.(md|png|svg)$/.test(path) ? path : `${path}.md`);

/**
 * @param {string} markdown
 * @param {(link: string) => string} change
 */
const changeLinks = (markdown, change) => markdown.replace(CODE_OR_LINK, (code, link) => (link ? change(link) : code));

/**
 * The paths, from the root, to which a page links outside its code.
 * @param {string} path
 */
const linksOf = (path) =>
  [...markdownOf(path).matchAll(CODE_OR_LINK)].flatMap(([, link]) => (link ? join(dirname(path), link) : []));

/**
 * A page's text, or that of the page which shows a file or lists a folder.
 * @param {string} path
 */
function markdownOf(path) {
  if (path.endsWith('.md')) return read(path);
  if (path === SETTINGS) return settingsPage(read(path));
  if (isFolder(path)) {
    const links = readdirSync(join(ROOT, path)).map((file) => `- [${file}](${basename(path)}/${file})`);
    return `# ${path}\n\n${links.join('\n')}\n`;
  }
  const language = extname(path).replace(/^\.m?/, '');
  return `# ${path}\n\n~~~~~~${language}\n${read(path)}~~~~~~\n`;
}

/**
 * Gives each group and each setting a heading. Only the groups are results of a search: single settings are so short
 * that they would come before the pages which explain their subject.
 * @param {string} toml
 */
function settingsPage(toml) {
  const blocks = toml.trim().split('\n\n');
  const parts = blocks.map((block) => {
    const lines = block.split('\n').map((line) => line.replace(/^# ?/, ''));
    if (lines[0].startsWith('===')) return `## ${lines[1][0]}${lines[1].slice(1).toLowerCase()}`;
    const [, group] = /^--- (\w+) ---$/.exec(lines[0]) ?? [];
    if (group) return `### ${group}\n\n${lines.slice(1).join('\n')}`;
    const [value, name] = /^(\w+\.\w+) = .*/.exec(lines.at(-1) ?? '') ?? [];
    if (!name) return lines.join('\n');
    return `#### \`${name}\`\n\n${lines.slice(0, -1).join('\n')}\n\n\`\`\`toml\n${value}\n\`\`\``;
  });
  return `# All settings\n\n${parts.join('\n\n')}\n`;
}

/**
 * Gives each cell the heading of its column, which the style shows on a phone.
 * @param {string} table
 */
function nameCells(table) {
  const columns = [...table.matchAll(/<th(?: [^>]*)?>(.*?)<\/th>/g)].map(([, html]) =>
    html.replace(/<.*?>/g, '').replaceAll('"', '&quot;'),
  );
  let cell = 0;
  return table.replace(/<td\b/g, () => {
    const column = columns[cell++ % columns.length];
    return column ? `<td data-column="${column}"` : '<td';
  });
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(1);
}

const folder = process.argv[2];
// mdBook empties the folder.
if (!folder || existsSync(folder)) fail('name a folder that does not exist yet: node deploy/manual-site.mjs FOLDER');
if (spawnSync('mdbook', ['--version'], { env }).error) fail('mdBook is missing: run `cargo install mdbook`');

const work = mkdtempSync(join(tmpdir(), 'madang-manual-'));
try {
  const pages = linksOf('docs/SUMMARY.md');
  const paths = new Set(pages);
  // A set also visits what is added meanwhile.
  for (const path of paths) {
    const target = join(work, 'src', shownAt(path));
    mkdirSync(dirname(target), { recursive: true });
    if (!target.endsWith('.md')) cpSync(join(ROOT, path), target);
    else if (!path.endsWith('.md') && !isFolder(path)) writeFileSync(target, markdownOf(path));
    else {
      writeFileSync(target, changeLinks(markdownOf(path), shownAt));
      for (const link of linksOf(path)) paths.add(link);
    }
  }
  const files = [...paths].filter((path) => !pages.includes(path) && shownAt(path) !== path).sort();
  const summary = changeLinks(read('docs/SUMMARY.md'), (link) => shownAt(join('docs', link)));
  const listed = files.map((path) => `  - [${path}](${path}.md)\n`).join('');
  writeFileSync(join(work, 'src/SUMMARY.md'), `${summary}- [Source files]()\n${listed}`);
  const unsearched = files.map((path) => `"${path}.md".enable = false\n`).join('');
  writeFileSync(join(work, 'book.toml'), read('book.toml') + unsearched);
  cpSync(join(ROOT, STYLE), join(work, STYLE));
  execFileSync('mdbook', ['build', work, '--dest-dir', resolve(folder)], { env, stdio: 'inherit' });
  for (const page of pages) {
    const file = join(folder, shownAt(page).replace(/md$/, 'html'));
    writeFileSync(file, readFileSync(file, 'utf8').replace(/<table>.*?<\/table>/gs, nameCells));
  }
  // mdBook puts a copy of the first page there, whose links are relative to another folder.
  writeFileSync(
    join(folder, 'index.html'),
    '<!doctype html><title>madang</title><meta http-equiv="refresh" content="0; url=docs/README.html">\n',
  );
} finally {
  rmSync(work, { recursive: true });
}
