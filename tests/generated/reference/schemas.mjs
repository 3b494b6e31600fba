// The schemas of an OpenAPI document as Markdown: the type of a field, a table of fields, and the page of types.

const nameOf = ({ $ref }) => $ref.split('/').at(-1);
const code = (text) => `\`${text}\``;
const oneLine = (text = '') => text.trim().replace(/\s*\n\s*/g, ' ');

export const table = (head, rows) =>
  [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...rows.map((row) => `| ${row.join(' | ')} |`)].join(
    '\n',
  );

export class Schemas {
  #all;
  /** The names of the types that some page links to. */
  #linked = new Set();

  constructor(document) {
    this.#all = document.components.schemas;
  }

  resolve(schema) {
    return schema.$ref ? this.#all[nameOf(schema)] : schema;
  }

  link(reference) {
    const name = nameOf(reference);
    this.#linked.add(name);
    return `[${name}](types.md#${name.toLowerCase()})`;
  }

  /** The fields of an object: the required ones in their order, then the optional ones by name. */
  fields({ properties = {}, required = [] }) {
    const names = new Set([...required, ...Object.keys(properties)]);
    const rows = [...names].map((name) => {
      const isRequired = required.includes(name);
      const type = this.#type(properties[name], isRequired);
      return [code(isRequired ? name : `${name}?`), type, this.#description(properties[name]).replaceAll('|', '\\|')];
    });
    return rows.length === 0 ? 'No fields.' : table(['field', 'type', 'description'], rows);
  }

  /** A section for each type that is linked to, also from another type. Call it after all other pages are made. */
  sections() {
    const sections = new Map();
    // The set grows during the loop.
    for (const name of this.#linked) sections.set(name, this.#section(name));
    return [...sections.keys()].sort().map((name) => sections.get(name).replaceAll('](types.md#', '](#'));
  }

  #section(name) {
    const schema = this.#all[name];
    const discriminator = schema['x-discriminator'];
    const body = discriminator ? this.#variants(name, discriminator) : [this.fields(schema)];
    const isFreeForm = !schema.properties && schema.additionalProperties;
    return [`## ${name}`, oneLine(schema.description), ...(isFreeForm ? [] : body)].join('\n\n');
  }

  /** The fields that all variants of a union have, then each variant with its own. */
  #variants(name, { propertyName: tag }) {
    const variants = this.#all[name].oneOf.map((variant) => this.resolve(variant));
    const isShared = (field) => variants.every(({ properties }) => field in properties);
    const only = ({ properties, required = [] }, keep) => ({
      properties: Object.fromEntries(Object.entries(properties).filter(([field]) => keep(field))),
      required: required.filter(keep),
    });
    const shared = only(variants[0], isShared);
    shared.properties[tag] = { type: 'string', description: 'Which of the following it is.' };
    const firstWith = new Map();
    const parts = variants.flatMap((variant) => {
      const own = only(variant, (field) => !isShared(field));
      const word = code(variant.properties[tag].enum[0]);
      const about = variant.description === this.#all[name].description ? '' : oneLine(variant.description);
      const count = Object.keys(own.properties).length;
      const fields = this.fields(own);
      const twin = count > 1 && firstWith.get(fields);
      if (!twin) firstWith.set(fields, word);
      return [`### ${name}: ${word}`, about, count > 0 && (twin ? `It has the same fields as ${twin}.` : fields)];
    });
    return [this.fields(shared), ...parts.filter(Boolean)];
  }

  /** An optional field is left out instead of being null, so only a required one shows that it can be null. */
  #type(schema, showsNull = false) {
    const { enum: values } = this.resolve(schema);
    if (values) return values.map(code).join(', ');
    if (schema.$ref) return this.link(schema);
    const choices = schema.oneOf ?? (Array.isArray(schema.type) && schema.type.map((type) => ({ ...schema, type })));
    if (choices) {
      const isNull = ({ type }) => type === 'null';
      const types = choices.filter((choice) => !isNull(choice)).map((choice) => this.#type(choice));
      return [...types, ...(showsNull && choices.some(isNull) ? ['null'] : [])].join(' or ');
    }
    if (schema.type === 'array') return `list of ${this.#type(schema.items)}`;
    if (schema.maxLength) return `string, up to ${schema.maxLength.toLocaleString('en')} characters`;
    return schema.type ?? 'any';
  }

  /** A field's own description, and that of its values if they are a fixed set whose description explains them. */
  #description(field) {
    const inner = field.oneOf?.find(({ type }) => type !== 'null') ?? field;
    const own = oneLine(field.description ?? inner.description);
    const { enum: values, description } = this.resolve(inner.items ?? inner);
    const explains = (text) => values.some((value) => text?.includes(code(value)));
    return values && explains(description) && !explains(own) ? oneLine(description) : own;
  }
}
