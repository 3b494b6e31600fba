// @ts-check
// The addresses in the page's content security policy (node/src/web/page.rs). Pure.

/** As many as a node names. */
const NODES_MAX = 64;
/** Anything else could be a wildcard, or begin another directive. */
const ORIGIN = /^https?:\/\/[\w.-]+(:\d+)?$/;

/**
 * Those of these nodes that a policy could name, but does not.
 * @param {string} policy
 * @param {readonly string[]} nodes
 */
export function missingIn(policy, nodes) {
  const named = policy.split(/\/?[\s;]+/);
  return nodes.filter((node) => ORIGIN.test(node) && !named.includes(node));
}

/**
 * The policy with these nodes before its others. They get connections and serve files, but never scripts or styles.
 * @param {string} policy
 * @param {readonly string[]} nodes
 */
export const withNodes = (policy, nodes) =>
  policy.replace(/\b(img|media|connect)-src[^;]*/g, (directive, kind) => {
    const words = directive.split(' ');
    const all = new Set([...nodes.filter((node) => ORIGIN.test(node)), ...words.filter((word) => /^http/.test(word))]);
    const files = [...all].slice(0, NODES_MAX);
    const sockets = kind === 'connect' ? files.map((node) => node.replace('http', 'ws')) : [];
    return [...words.filter((word) => !word.includes('://')), ...files, ...sockets].join(' ');
  });
