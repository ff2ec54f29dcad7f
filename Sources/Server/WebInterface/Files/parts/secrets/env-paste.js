// A `.env` file that somebody pastes into the editor of a secret.

import { secrets } from '../../texts/secrets.js';
import { encryptedBy, isReference } from '../ciphertext.js';
import { MalformedEnv, readEnv } from './env-file.js';

const t = secrets.paste;

/** The text of a paste or a drop. @param {ClipboardEvent | DragEvent} event */
export const textOf = (event) =>
  ('clipboardData' in event ? event.clipboardData : event.dataTransfer)?.getData('text') ?? '';

/** Such a text must not become a name: pages and the audit log do not hide names. @param {string} text */
export const isMoreThanName = (text) => /[=\r\n]/.test(text.trim());

/**
 * @param {string} text
 * @returns {{ values: Map<string, string>, notes: string[] }}
 * @throws {Error} with the cause in words, and without values
 */
export function pastedFields(text) {
  // SOPS has its own syntax, which the reader may refuse.
  const program = /^sops_mac=/m.test(text) ? 'SOPS' : encryptedBy(text);
  if (program) throw new Error(t.encrypted(t.text, program));
  let file;
  try {
    file = readEnv(text);
  } catch (error) {
    throw error instanceof MalformedEnv ? new Error(t.malformed(error.line, t.reasons[error.reason])) : error;
  }
  if (!file.values.size) throw new Error(t.empty);
  for (const [name, value] of file.values) {
    const program = encryptedBy(value, name);
    if (program) throw new Error(t.encrypted(name, program));
    if (isReference(value)) throw new Error(t.reference(name));
  }
  return { values: file.values, notes: file.notes.map(([name, doubt]) => `${name} ${t.doubts[doubt]}`) };
}
