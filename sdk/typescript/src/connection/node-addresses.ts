// The addresses of the cluster's nodes. One of them is current. The rules are in docs/protocol.md, "Choosing an address".

/** Addresses are those for HTTP, without a slash at the end: `https://chat-2.example.org`. */
export class NodeAddresses {
  readonly #own: readonly string[];
  #all: readonly string[];
  #at = 0;

  /** `own` are the addresses that the application knows. */
  constructor(own: readonly string[]) {
    if (own.length === 0) throw new TypeError('name at least one address of a node');
    this.#own = own.map(normal);
    this.#all = this.#own;
  }

  get current(): string {
    return this.#all[this.#at] ?? '';
  }

  /** All addresses in the order in which they are tried. */
  get all(): readonly string[] {
    return [...this.#all.slice(this.#at), ...this.#all.slice(0, this.#at)];
  }

  /** Whether the application has named the current address, and not only a node. */
  get isOwn(): boolean {
    return this.#own.includes(this.current);
  }

  /** Another tab is connected to the first of these, and knows the others. */
  follow(all: readonly string[]): void {
    this.#all = all;
    this.#at = 0;
  }

  /** The connected node recommends others. It stays the first choice. */
  recommend(nodes: readonly string[]): void {
    this.#all = unique([this.current, ...this.#reachable(nodes), ...this.#own]);
    this.#at = 0;
  }

  /** A node that stops names those to go to. If it names none, the client comes back to it. */
  redirect(nodes: readonly string[]): void {
    const targets = this.#reachable(nodes);
    if (targets.length === 0) return;
    this.#all = unique([...targets, ...this.all]);
    this.#at = 0;
  }

  /** The current address does not answer. */
  next(): void {
    this.#at = (this.#at + 1) % this.#all.length;
  }

  /** Never leaves TLS: a token would be readable, and browsers refuse it anyway. */
  #reachable(nodes: readonly string[]): string[] {
    const secure = this.#own.every((url) => url.startsWith('https:'));
    return nodes.flatMap(usable).filter((url) => !secure || url.startsWith('https:'));
  }
}

const unique = (urls: readonly string[]) => [...new Set(urls)];

/** One node with a wrong `http.advertise` must not keep clients from the others. */
function usable(address: string): string[] {
  try {
    return [normal(address)];
  } catch {
    return [];
  }
}

function normal(address: string): string {
  const url = new URL(address);
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw new TypeError(`the address of a node begins with http:// or https://: ${address}`);
  if (/[?#]/.test(url.href)) throw new TypeError(`the address of a node has no ? or #: ${address}`);
  return url.href.replace(/\/+$/, '');
}
