// What `coffer doctor` finds, as the server runs it.

import { read } from '../../lib/api.js';
import { may, rights } from '../../lib/rights.js';
import { operations } from '../../texts/operations.js';
import { errorText } from '../fields.js';
import { locate, mounts } from '../mounts/mounts.js';

/** @typedef {import('./problems.js').Finding} Finding */

const t = operations.attention;
/** The path of the secret follows in the ID. */
const OVERDUE = 'secrets_overdue:';

/** @param {Finding} finding */
export const isOverdue = ({ id = '' }) => id.startsWith(OVERDUE);

/**
 * Overdue secrets are work for their owners, and have their own list. Those that the person cannot see there remain.
 * @param {Finding[]} findings
 */
export async function withoutListedSecrets(findings) {
  const isListed = async (/** @type {Finding} */ finding) => {
    const found = isOverdue(finding) && locate(await mounts(), finding.id?.slice(OVERDUE.length) ?? '');
    return found && may(`${found.mount.path}rotation/`, false, 'list');
  };
  const listed = await Promise.all(findings.map(isListed));
  return findings.filter((_, index) => !listed[index]);
}

/**
 * A failure is a gap like others, so that the page still shows the states of the nodes.
 * @param {boolean} quick
 * @param {AbortSignal} signal
 * @returns {Promise<{ findings?: Finding[], gaps: string[] }>} `gaps` says what was not checked
 */
export async function askDoctor(quick, signal) {
  const can = await rights({ read: ['sys/doctor', 'read'] });
  if (!can.read) return { gaps: [t.forbidden(['sys/doctor'])] };
  try {
    /** @type {{ findings: Finding[], forbidden: string[] }} */
    const { findings, forbidden } = (await read('sys/doctor', { signal, query: { quick: String(quick) } })).data;
    const skipped = findings.filter(({ result }) => result === 'skipped').map((one) => `${one.check}: ${one.message}`);
    return { findings, gaps: forbidden.length ? [t.forbidden(forbidden), ...skipped] : skipped };
  } catch (error) {
    return { gaps: [errorText(error)] };
  }
}
