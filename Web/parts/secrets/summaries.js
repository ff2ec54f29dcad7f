// Age, author and owner of the secrets in a folder. Only those of drawn rows are loaded, until somebody sorts by them.

import { write } from '../../lib/api.js';
import { onEnd, signal } from '../../lib/signals.js';
import { readMetadata } from './kv.js';

/**
 * @typedef {{ version: number, created_time?: string, created_by?: string, deletion_time?: string, destroyed?: boolean,
 *   owner?: string, authors?: Record<number, string> }} Summary
 */

/** The most names that the server takes in one request. */
const AT_ONCE = 1000;

/** @param {string} path a folder with its mount @param {string[]} names @returns {Promise<Record<string, Summary>>} */
const readSummaries = async (path, names, all_authors = false) =>
  (await write('sys/internal/ui/secret-summaries', { path, names, all_authors }, { quiet: true })).data.key_info;

/** By version, as far as they are known. @param {import('./kv.js').Secret} secret */
export const authorsOf = async ({ name, folder }) =>
  (await readSummaries(folder, [name], true).catch(() => null))?.[name]?.authors ?? {};

/** The metadata names the token of each version, not the person. @param {import('./kv.js').Secret} secret */
export async function metadataWithAuthors(secret) {
  const [metadata, authors] = await Promise.all([readMetadata(secret), authorsOf(secret)]);
  for (const one of metadata.versions) one.by = authors[one.version] ?? one.by;
  return metadata;
}

export class Summaries {
  /** Null if the person may not read the metadata. @type {Map<string, Summary | null>} */
  known = new Map();
  /** How many names have an answer. */
  count = signal(0);
  problem = signal(/** @type {unknown} */ (null));
  /** @type {Set<string>} */
  #wanted = new Set();
  /** @type {Promise<void> | null} */
  #running = null;
  #folder;

  /** @param {string} folder with its mount */
  constructor(folder) {
    this.#folder = folder;
    onEnd(() => this.#wanted.clear());
  }

  /** For an effect, which runs again when the answer is there. @param {string} name */
  of(name) {
    if (!name.endsWith('/') && !this.known.has(name)) {
      void this.count.value;
      void this.load([name]);
    }
    return this.known.get(name);
  }

  /** Also asks again for what has failed. @param {string[]} names */
  load(names) {
    for (const name of names) if (!name.endsWith('/') && !this.known.has(name)) this.#wanted.add(name);
    // Rows that are drawn together share a request.
    return (this.#running ??= Promise.resolve().then(() => this.#run()));
  }

  async #run() {
    this.problem.value = null;
    try {
      while (this.#wanted.size) {
        const names = [...this.#wanted].slice(0, AT_ONCE);
        const found = await readSummaries(this.#folder, names);
        for (const name of names) {
          this.known.set(name, Object.hasOwn(found, name) ? found[name] : null);
          this.#wanted.delete(name);
        }
        this.count.value = this.known.size;
      }
    } catch (error) {
      this.problem.value = error;
    }
    this.#running = null;
  }
}
