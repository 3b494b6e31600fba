// MLS (RFC 9420) in the profile of docs/secret-protocol.md. The only importer of ts-mls: the build replaces this module by a
// bundle with the corrections of scripts/mls-plugin.mjs. Binary values are base64. No function changes its arguments.

import { type ClientConfig, defaultClientConfig } from 'ts-mls/clientConfig.js';
import { type ClientState, createGroup, decodeGroupState, encodeGroupState, joinGroup } from 'ts-mls/clientState.js';
import { createCommit } from 'ts-mls/createCommit.js';
import { createApplicationMessage } from 'ts-mls/createMessage.js';
import { type CiphersuiteImpl, getCiphersuiteFromName } from 'ts-mls/crypto/ciphersuite.js';
import { getCiphersuiteImpl } from 'ts-mls/crypto/getCiphersuiteImpl.js';
import { signWithLabel, verifyWithLabel } from 'ts-mls/crypto/signature.js';
import { generateKeyPackageWithKey, type KeyPackage, makeKeyPackageRef, verifyKeyPackage } from 'ts-mls/keyPackage.js';
import { type LeafNode, verifyLeafNodeSignatureKeyPackage } from 'ts-mls/leafNode.js';
import { defaultLifetime } from 'ts-mls/lifetime.js';
import { decodeMlsMessage, encodeMlsMessage, type MlsMessageContent } from 'ts-mls/message.js';
import { unprotectPrivateMessage } from 'ts-mls/messageProtection.js';
import { processPublicMessage } from 'ts-mls/processMessages.js';
import type { Proposal } from 'ts-mls/proposal.js';
import { emptyPskIndex } from 'ts-mls/pskIndex.js';
import { getHpkePublicKey } from 'ts-mls/ratchetTree.js';
import { decryptGroupInfo, decryptGroupSecrets } from 'ts-mls/welcome.js';
import { fromBase64, toBase64 } from './base64.js';
import type { Device, Devices } from './devices.js';

export type KeyPair = { key: string; privateKey: string };
/** A person key's signature of a device. */
export type Certificate = { person: string; signature: string };
/** A device. Without a certificate, its own key is its person key. An unlinked one is in no room. */
export type Identity = KeyPair & { user: string; certificate?: Certificate; isUnlinked?: true };
/** A key package of this device. `secret` has its private keys. */
export type OwnPackage = { ref: string; package: string; secret: string };
/** A key package, and whose the server says it is. */
export type Claimed = { user: string; key: string; package: string };
/** A device's state in one epoch of a group. Only this module looks inside. */
export type Group = { readonly epoch: number };

/** The verdict on a commit, a welcome, a message or a tree: trying again gives the same. */
export class InvalidMls extends Error {
  override readonly name = 'InvalidMls';
}

const SUITE = 'MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519';
const LAST_RESORT = 10;
/** The code points from here on are for private use (RFC 9420, 17). */
const PRIVATE_USE = 0xf000;
const PROFILE_2 = PRIVATE_USE + 2;
const CERTIFICATE_LABEL = 'madang device';
/** A key and a signature, with 12 bits in each value. */
const CERTIFICATE_VALUES = 64;
/** Later profiles may use them. Each counts with its data and 4 bytes. */
const LEAF_EXTENSION_BYTES_MAX = 256;
const KEY_BYTES = 32;
const GROUP_RANDOM_BYTES = 16;
const NOTHING = new Uint8Array();
const CONFIG: ClientConfig = {
  ...defaultClientConfig,
  // `settled` drops past epochs: for ts-mls, 0 means all.
  keyRetentionConfig: { retainKeysForGenerations: 0, retainKeysForEpochs: 1, maximumForwardRatchetSteps: 1000 },
};

let loaded: Promise<CiphersuiteImpl> | undefined;

export async function newIdentity(user: string): Promise<Identity> {
  const { publicKey, signKey } = await (await suite()).signature.keygen();
  return { user, key: toBase64(publicKey), privateKey: toBase64(signKey) };
}

export async function certify(person: KeyPair, { user, key }: Device): Promise<Certificate> {
  const { signature } = await suite();
  const signed = await signWithLabel(
    fromBase64(person.privateKey),
    CERTIFICATE_LABEL,
    utf8(`${user} ${key}`),
    signature,
  );
  return { person: person.key, signature: toBase64(signed) };
}

export async function isCertified({ user, key }: Device, { person, signature }: Certificate): Promise<boolean> {
  const cs = await suite();
  const signed = utf8(`${user} ${key}`);
  return verifyWithLabel(fromBase64(person), CERTIFICATE_LABEL, signed, fromBase64(signature), cs.signature).catch(
    () => false,
  );
}

/** A leaf has its certificate among its capabilities: clients of profile 1 refuse a tree with a leaf extension. */
export function certificateValues({ person, signature }: Certificate): number[] {
  return regroup([...fromBase64(person), ...fromBase64(signature)], 8, 12).map((value) => PRIVATE_USE + value);
}

export async function newPackage(me: Identity, kind: 'once' | 'last_resort'): Promise<OwnPackage> {
  const { publicPackage, privatePackage } = await generatePackage(me, kind);
  return {
    ref: toBase64(await makeKeyPackageRef(publicPackage, (await suite()).hash)),
    package: encode({ wireformat: 'mls_key_package', keyPackage: publicPackage }),
    secret: toBase64(Uint8Array.of(...privatePackage.initPrivateKey, ...privatePackage.hpkePrivateKey)),
  };
}

/** A group of this device alone, in epoch 0. A restart is this and one `makeCommit`. */
export async function newGroup(me: Identity, room: string): Promise<{ group: Group; id: string }> {
  const cs = await suite();
  const id = Uint8Array.of(...utf8(room), ...cs.rng.randomBytes(GROUP_RANDOM_BYTES));
  const { publicPackage, privatePackage } = await generatePackage(me, 'once');
  return { group: groupOf(await createGroup(id, publicPackage, privatePackage, [], cs, CONFIG)), id: toBase64(id) };
}

/** Those of the packages that one commit can add to the group. */
export async function usable(group: Group, claimed: Claimed[]): Promise<Claimed[]> {
  const cs = await suite();
  const state = stateOf(group);
  const taken = new Set(publicKeysOf(state));
  const checked = await Promise.all(claimed.map((each) => checkedPackage(each, cs).catch(() => undefined)));
  const hasOutdated = outdatedOf(group).length > 0 || checked.some((found) => found && isOutdated(found.leafNode));
  return claimed.filter((_, at) => {
    const found = checked[at];
    if (found === undefined || (hasOutdated && found.leafNode.extensions.length > 0)) return false;
    const keys = [found.initKey, found.leafNode.hpkePublicKey, found.leafNode.signaturePublicKey].map(toBase64);
    if (new Set(keys).size < keys.length || keys.some((key) => taken.has(key))) return false;
    for (const key of keys) taken.add(key);
    return true;
  });
}

/**
 * `add` has passed `usable`. Devices of `remove` that are not in the group are ignored. `InvalidMls` means that another
 * member has put a key into the tree to which nothing can be encrypted: only a restart helps.
 */
export function makeCommit(
  group: Group,
  add: Claimed[],
  remove: Devices,
): Promise<{ group: Group; commit: string; welcome?: string }> {
  const state = stateOf(group);
  const gone = new Set(Object.entries(remove).flatMap(([user, keys]) => keys.map((key) => `${user} ${key}`)));
  return judged(async (cipherSuite) => {
    const extraProposals = [
      ...leavesOf(state)
        .filter(({ leaf }) => gone.has(deviceOf(leaf)))
        .map(({ index }): Proposal => ({ proposalType: 'remove', remove: { removed: index } })),
      ...add.map((each): Proposal => ({ proposalType: 'add', add: { keyPackage: packageOf(each.package) } })),
    ];
    const { newState, commit, welcome } = await createCommit(
      { state: add.length === 0 ? withProfile(state) : state, cipherSuite },
      { extraProposals, wireAsPublicMessage: true, ratchetTreeExtension: true },
    );
    return {
      group: await settled(newState, cipherSuite),
      commit: encode(commit),
      ...(welcome && { welcome: encode({ wireformat: 'mls_welcome', welcome }) }),
    };
  });
}

/** Follows another member's commit. One that removes this device is `InvalidMls` too. */
export function applyCommit(group: Group, commit: string): Promise<{ group: Group; by: string }> {
  const state = stateOf(group);
  return judged(async (cs) => {
    const { publicMessage } = decode(commit, 'mls_public_message');
    const { content } = publicMessage;
    checkHeader(state, content);
    check(content.contentType === 'commit' && content.sender.senderType === 'member', 'it is no commit of a member');
    const committer = leafAt(state, content.sender.leafIndex);
    for (const each of content.commit.proposals) {
      check(each.proposalOrRefType === 'proposal', 'the commit has a proposal by reference');
      const { proposal } = each;
      if (proposal.proposalType === 'add') continue;
      check(proposal.proposalType === 'remove', 'the commit has a proposal other than Add and Remove');
      check(proposal.remove.removed !== state.privatePath.leafIndex, 'the commit removes this device');
    }
    const renewed = content.commit.path?.leafNode ?? committer;
    check(deviceOf(renewed) === deviceOf(committer), "the commit changes its sender's identity or key");
    const { newState } = await processPublicMessage(state, publicMessage, emptyPskIndex, cs);
    return { group: await settled(newState, cs), by: userOf(committer) };
  });
}

/** Enters a group of the room. `used` is the `ref` of the package that the welcome is for, `by` its signer. */
export function join(
  me: Identity,
  room: string,
  welcome: string,
  own: OwnPackage[],
): Promise<{ group: Group; used: string; by: string }> {
  return judged(async (cs) => {
    const message = decode(welcome, 'mls_welcome').welcome;
    check(message.cipherSuite === SUITE, 'the welcome has another cipher suite');
    const refs = new Set(message.secrets.map(({ newMember }) => toBase64(newMember)));
    const used = own.find(({ ref }) => refs.has(ref));
    check(used !== undefined, 'the welcome is for no key package of this device');
    const secret = fromBase64(used.secret);
    const keys = {
      initPrivateKey: secret.slice(0, KEY_BYTES),
      hpkePrivateKey: secret.slice(KEY_BYTES),
      signaturePrivateKey: fromBase64(me.privateKey),
    };
    const state = await joinGroup(message, packageOf(used.package), keys, emptyPskIndex, cs);
    const { groupId, extensions, version } = state.groupContext;
    check(isSame(groupId.subarray(0, -GROUP_RANDOM_BYTES), utf8(room)), 'the group is of another room');
    check(version === 'mls10' && extensions.length === 0, 'the group has another version, or extensions');
    // ts-mls has checked the signature, but does not name the signer.
    const initKey = await cs.hpke.importPrivateKey(keys.initPrivateKey);
    const secrets = await decryptGroupSecrets(initKey, fromBase64(used.ref), message, cs.hpke);
    const info = secrets && (await decryptGroupInfo(message, secrets.joinerSecret, new Uint8Array(cs.kdf.size), cs));
    check(info !== undefined, 'the welcome has no group info');
    return { group: await settled(state, cs), used: used.ref, by: userOf(leafAt(state, info.signer)) };
  });
}

/** The group that is returned must be stored before `data` leaves: the one given would use the same key again. */
export async function encrypt(group: Group, plain: string): Promise<{ group: Group; data: string }> {
  const { newState, privateMessage } = await createApplicationMessage(stateOf(group), utf8(plain), await suite());
  return { group: groupOf(newState), data: encode({ wireformat: 'mls_private_message', privateMessage }) };
}

/** The device `key` of the user `by` has signed the message. The group that is returned cannot decrypt it again. */
export function decrypt(group: Group, data: string): Promise<{ group: Group; plain: string; by: string; key: string }> {
  const state = stateOf(group);
  return judged(async (cs) => {
    const message = decode(data, 'mls_private_message').privateMessage;
    checkHeader(state, message);
    const { tree, content: signed } = await unprotectPrivateMessage(
      state.keySchedule.senderDataSecret,
      message,
      state.secretTree,
      state.ratchetTree,
      state.groupContext,
      CONFIG.keyRetentionConfig,
      cs,
    );
    const { content } = signed;
    check(content.contentType === 'application' && content.sender.senderType === 'member', 'it is no message');
    const sender = leafAt(state, content.sender.leafIndex);
    return {
      group: groupOf({ ...state, secretTree: tree }),
      plain: textOf(content.applicationData),
      by: userOf(sender),
      key: toBase64(sender.signaturePublicKey),
    };
  });
}

/** The leaves of the tree, sorted. No group has a key twice: `settled` refuses that. */
export function rosterOf(group: Group): Devices {
  const users = new Map<string, string[]>();
  for (const { leaf } of leavesOf(stateOf(group))) {
    const user = userOf(leaf);
    users.set(user, [...(users.get(user) ?? []), toBase64(leaf.signaturePublicKey)].sort());
  }
  return Object.fromEntries([...users].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Device key → person key, for the leaves with a valid certificate. Those of `known` are not checked again. */
export async function signersOf(group: Group, known: Record<string, string> = {}): Promise<Record<string, string>> {
  const signers: Record<string, string> = {};
  for (const { leaf } of leavesOf(stateOf(group))) {
    const key = toBase64(leaf.signaturePublicKey);
    const certificate = certificateOf(leaf);
    if (
      certificate &&
      (known[key] === certificate.person || (await isCertified({ user: userOf(leaf), key }, certificate)))
    )
      signers[key] = certificate.person;
  }
  return signers;
}

/** The keys of the leaves of profile 1. */
export const outdatedOf = (group: Group): string[] =>
  leavesOf(stateOf(group))
    .filter(({ leaf }) => isOutdated(leaf))
    .map(({ leaf }) => toBase64(leaf.signaturePublicKey));

export const saveGroup = (group: Group): string => toBase64(encodeGroupState(stateOf(group)));

export function loadGroup(saved: string): Group {
  const [state] = decodeGroupState(fromBase64(saved), 0) ?? [];
  if (state === undefined) throw new Error('the stored state of a secret room is damaged');
  return groupOf({ ...state, clientConfig: CONFIG });
}

function suite(): Promise<CiphersuiteImpl> {
  loaded ??= getCiphersuiteImpl(getCiphersuiteFromName(SUITE));
  return loaded;
}

const groupOf = (state: ClientState) => ({ epoch: Number(state.groupContext.epoch), state }) as Group;
const stateOf = (group: Group) => (group as Group & { state: ClientState }).state;
const utf8 = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
const isSame = (a: Uint8Array, b: Uint8Array) => a.length === b.length && a.every((byte, at) => byte === b[at]);
const encode = (content: MlsMessageContent) => toBase64(encodeMlsMessage({ ...content, version: 'mls10' }));
const packageOf = (base64: string) => decode(base64, 'mls_key_package').keyPackage;
const isOutdated = (leaf: LeafNode) => !leaf.capabilities.extensions.includes(PROFILE_2);
const deviceOf = (leaf: LeafNode) => `${userOf(leaf)} ${toBase64(leaf.signaturePublicKey)}`;

function check(condition: boolean, otherwise: string): asserts condition {
  if (!condition) throw new InvalidMls(otherwise);
}

/** `work` only computes, so whatever it throws is due to its input. ts-mls and WebCrypto throw many kinds of errors. */
async function judged<T>(work: (cs: CiphersuiteImpl) => Promise<T>): Promise<T> {
  const cs = await suite();
  return work(cs).catch((cause: unknown) => {
    if (cause instanceof InvalidMls) throw cause;
    throw new InvalidMls(cause instanceof Error ? cause.message : String(cause), { cause });
  });
}

function decode<Format extends MlsMessageContent['wireformat']>(base64: string, format: Format) {
  const bytes = fromBase64(base64);
  const [message, length] = decodeMlsMessage(bytes, 0) ?? [];
  check(message?.wireformat === format && length === bytes.length, `it is no ${format}`);
  return message as MlsMessageContent as Extract<MlsMessageContent, { wireformat: Format }>;
}

function checkHeader(
  { groupContext }: ClientState,
  header: { groupId: Uint8Array; epoch: bigint; authenticatedData: Uint8Array },
): void {
  check(isSame(header.groupId, groupContext.groupId), 'it is of another group');
  check(header.epoch === groupContext.epoch, 'it is of another epoch');
  check(header.authenticatedData.length === 0, 'it has authenticated data');
}

async function generatePackage(me: Identity, kind: 'once' | 'last_resort') {
  return generateKeyPackageWithKey(
    { credentialType: 'basic', identity: utf8(me.user) },
    {
      versions: ['mls10'],
      ciphersuites: [SUITE],
      extensions: [LAST_RESORT, PROFILE_2],
      proposals: me.certificate ? certificateValues(me.certificate) : [],
      credentials: ['basic'],
    },
    defaultLifetime,
    kind === 'last_resort' ? [{ extensionType: LAST_RESORT, extensionData: NOTHING }] : [],
    { signKey: fromBase64(me.privateKey), publicKey: fromBase64(me.key) },
    await suite(),
  );
}

function certificateOf({ capabilities }: LeafNode): Certificate | undefined {
  const values = capabilities.proposals.map((value) => value - PRIVATE_USE).filter((value) => value >= 0);
  if (values.length !== CERTIFICATE_VALUES) return undefined;
  const bytes = Uint8Array.from(regroup(values, 12, 8));
  return { person: toBase64(bytes.subarray(0, KEY_BYTES)), signature: toBase64(bytes.subarray(KEY_BYTES)) };
}

/** The same bits, as numbers of another width. */
function regroup(values: number[], fromBits: number, toBits: number): number[] {
  const bits = values.map((value) => value.toString(2).padStart(fromBits, '0')).join('');
  return Array.from({ length: bits.length / toBits }, (_, at) =>
    Number.parseInt(bits.slice(at * toBits, (at + 1) * toBits), 2),
  );
}

/** Only for a commit with a path, whose new leaf copies the capabilities of the old one. That may be of profile 1. */
function withProfile(state: ClientState): ClientState {
  const { leafIndex } = state.privatePath;
  const leaf = leafAt(state, leafIndex);
  const capabilities = { ...leaf.capabilities, extensions: [...new Set([...leaf.capabilities.extensions, PROFILE_2])] };
  const ratchetTree = [...state.ratchetTree];
  ratchetTree[2 * leafIndex] = { nodeType: 'leaf', leaf: { ...leaf, capabilities } };
  return { ...state, ratchetTree };
}

async function checkedPackage(claimed: Claimed, cs: CiphersuiteImpl): Promise<KeyPackage> {
  const found = packageOf(claimed.package);
  const { leafNode, extensions } = found;
  checkLeaf(leafNode);
  const isListed = (type: unknown) => leafNode.capabilities.extensions.some((each) => each === type);
  check(
    leafNode.extensions.every(({ extensionType }) => isListed(extensionType)),
    'the leaf lacks a capability',
  );
  check(found.cipherSuite === SUITE, 'the package has another cipher suite');
  check(userOf(leafNode) === claimed.user, 'the package is of another user');
  check(toBase64(leafNode.signaturePublicKey) === claimed.key, 'the package is of another device');
  const isKnown = extensions.every((each) => each.extensionType === LAST_RESORT && each.extensionData.length === 0);
  check(isKnown && extensions.length <= 1, 'the package has another extension');
  check(await verifyKeyPackage(found, cs.signature), 'the package has a wrong signature');
  check(await verifyLeafNodeSignatureKeyPackage(leafNode, cs.signature), 'the leaf has a wrong signature');
  // Encrypting to a point of small order fails, and the whole commit would fail with it.
  await Promise.all([found.initKey, leafNode.hpkePublicKey].map((key) => sealTo(key, cs)));
  return found;
}

const sealTo = async (key: Uint8Array, { hpke }: CiphersuiteImpl) =>
  hpke.seal(await hpke.importPublicKey(key), NOTHING, NOTHING);

/** Other implementations refuse to join a tree with a leaf outside the profile. */
function checkLeaf(leaf: LeafNode): void {
  const { versions, ciphersuites, credentials, extensions } = leaf.capabilities;
  check(/^\S+$/.test(userOf(leaf)), "a leaf's identity is no user id");
  check(versions.includes('mls10') && ciphersuites.includes(SUITE), 'a leaf lacks the version or the cipher suite');
  check(credentials.includes('basic') && extensions.includes(LAST_RESORT), 'a leaf lacks a capability');
  const extensionBytes = leaf.extensions.reduce((sum, { extensionData }) => sum + 4 + extensionData.length, 0);
  check(extensionBytes <= LEAF_EXTENSION_BYTES_MAX, "a leaf's extensions are too long");
  if (leaf.leafNodeSource !== 'key_package') return;
  const { notBefore, notAfter } = leaf.lifetime;
  check(notBefore === defaultLifetime.notBefore && notAfter === defaultLifetime.notAfter, 'a leaf can expire');
}

/** The group at the start of an epoch: checked, and without the keys of past epochs and of blank nodes. */
async function settled(state: ClientState, cs: CiphersuiteImpl): Promise<Group> {
  for (const { leaf } of leavesOf(state)) checkLeaf(leaf);
  // ts-mls compares the keys of a commit with the tree, but not all of them with each other.
  const keys = publicKeysOf(state);
  check(new Set(keys).size === keys.length, 'the tree has a key twice');
  const privateKeys: Record<number, Uint8Array> = {};
  for (const [index, privateKey] of Object.entries(state.privatePath.privateKeys)) {
    const node = state.ratchetTree[Number(index)];
    if (node === undefined) continue;
    // RFC 9420, 7.5 and 12.4.3.1: the keys from a path secret are those in the tree. ts-mls does not compare them.
    const { enc, ct } = await sealTo(getHpkePublicKey(node), cs);
    await cs.hpke.open(await cs.hpke.importPrivateKey(privateKey), enc, ct, NOTHING);
    privateKeys[Number(index)] = privateKey;
  }
  const privatePath = { ...state.privatePath, privateKeys };
  return groupOf({ ...state, privatePath, historicalReceiverData: new Map(), clientConfig: CONFIG });
}

function publicKeysOf(state: ClientState): string[] {
  const encryption = state.ratchetTree.flatMap((node) => (node === undefined ? [] : [getHpkePublicKey(node)]));
  return [...encryption, ...leavesOf(state).map(({ leaf }) => leaf.signaturePublicKey)].map(toBase64);
}

function leavesOf({ ratchetTree }: ClientState): { index: number; leaf: LeafNode }[] {
  return ratchetTree.flatMap((node, at) => (node?.nodeType === 'leaf' ? [{ index: at / 2, leaf: node.leaf }] : []));
}

function leafAt({ ratchetTree }: ClientState, index: number): LeafNode {
  const node = ratchetTree[2 * index];
  check(node?.nodeType === 'leaf', 'its sender is no member');
  return node.leaf;
}

function userOf({ credential }: LeafNode): string {
  check(credential.credentialType === 'basic', 'a leaf has no basic credential');
  return textOf(credential.identity);
}
