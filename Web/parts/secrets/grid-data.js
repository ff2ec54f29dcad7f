// The secrets of several environments. Names of fields are read at once, and values only on request.

import { HeldError, read } from '../../lib/api.js';
import { rights } from '../../lib/rights.js';
import { signal } from '../../lib/signals.js';
import { inBatches } from '../batches.js';
import { productionAmong, rowsOf } from './environments.js';
import { apiPath, readSecret, secretAt } from './kv.js';
import { secretsIn } from './walk.js';

/** @typedef {import('./environments.js').Source} Source */

const MOST_SECRETS = 1000;
/** @type {Source} */
const ABSENT = {
  fields: [],
  content: { values: null, version: 0, created: '', deleted: '', isDestroyed: false, isAbsent: true },
};

/** Its fields are not missing: a write of one would leave the others behind in the deleted version. @type {Source} */
const DELETED = { obstacle: 'deleted' };

export class GridData {
  /** @type {Map<string, Source>} */
  #sources = new Map();
  /** Of the secrets, below each column. A column that is a secret has the empty name. */
  #names = [''];
  rows = signal(/** @type {import('./environments.js').Row[]} */ ([]));
  /** The folders that the person may not list. @type {string[]} */
  denied = [];
  leftOut = 0;

  /** @param {string[]} columns paths of folders, or of secrets */
  constructor(columns) {
    this.columns = columns;
  }

  /** @param {AbortSignal} signal */
  async start(signal) {
    const { found, denied } = await secretsIn(this.columns, signal);
    const names = this.columns.flatMap((column) =>
      found
        .filter((path) => (column.endsWith('/') ? path.startsWith(column) : path === column))
        .map((path) => path.slice(column.length)),
    );
    const all = [...new Set(names)].sort();
    this.#names = all.slice(0, Math.floor(MOST_SECRETS / this.columns.length));
    this.leftOut = all.length - this.#names.length;
    this.denied = denied;
    const existing = new Set(found);
    for (const path of this.#paths()) {
      const mayExist = existing.has(path) || denied.some((folder) => path.startsWith(folder));
      this.#sources.set(path, mayExist ? {} : ABSENT);
    }
    await this.#fill('subkeys', this.#paths(), signal);
    return this;
  }

  #paths = () => this.#names.flatMap((name) => this.columns.map((column) => column + name));

  /** @param {AbortSignal} signal */
  readAll = (signal) => this.#fill('data', this.#paths(), signal);

  /** For an action on one cell. A refusal or a wait for an approval is an error here. @param {string} path */
  async contentOf(path) {
    return this.#sources.get(path)?.content ?? this.readAgain(path);
  }

  /** @param {string} path */
  async readAgain(path) {
    const content = await readSecret(await secretAt(path));
    this.#note(path, content);
    this.#update();
    return content;
  }

  /** @param {string} path @param {import('./kv.js').Content} content */
  #note(path, content) {
    const known = this.#sources.get(path);
    const fields = Object.keys(content.values ?? {});
    if (content.isDenied) this.#sources.set(path, { ...known, obstacle: 'denied' });
    else this.#sources.set(path, content.values || content.isAbsent ? { fields, content } : DELETED);
  }

  /** @param {'subkeys' | 'data'} part @param {string[]} paths @param {AbortSignal} signal */
  async #fill(part, paths, signal) {
    const open = await Promise.all(paths.filter((path) => !this.#sources.get(path)?.content).map(secretAt));
    const wanted = open.filter(({ isVersioned }) => isVersioned || part === 'data');
    const can = await rights(Object.fromEntries(wanted.map((one) => [one.full, [apiPath(one, part), 'read']])));
    const fillOne = async (/** @type {import('./kv.js').Secret} */ secret) => {
      const hinder = (/** @type {Source['obstacle']} */ obstacle) =>
        void this.#sources.set(secret.full, { ...this.#sources.get(secret.full), obstacle });
      if (!can[secret.full]) return part === 'data' && hinder('denied');
      try {
        if (part === 'data') return this.#note(secret.full, await readSecret(secret, { signal }));
        const options = { signal, query: { depth: 1 }, quiet: true, accept: [404], isUntrusted: true };
        const { data } = await read(apiPath(secret, part), options);
        this.#sources.set(secret.full, !data ? ABSENT : data.subkeys ? { fields: Object.keys(data.subkeys) } : DELETED);
      } catch (error) {
        if (!(error instanceof HeldError)) throw error;
        hinder('held');
      }
    };
    await inBatches(wanted, fillOne, signal).finally(() => this.#update());
  }

  #update() {
    const sourcesOf = (/** @type {string} */ name) => this.columns.map((one) => this.#sources.get(one + name) ?? {});
    const isProduction = productionAmong(this.columns);
    this.rows.value = this.#names.flatMap((name) => rowsOf(name, sourcesOf(name), isProduction));
  }

  /** How many secrets exist, but could not be read. */
  get obstacles() {
    return [...this.#sources.values()].filter(({ obstacle }) => obstacle).length;
  }
}
