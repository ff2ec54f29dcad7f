// The certificates and issuers of all PKI engines.

import { rights } from '../../lib/rights.js';
import { mounts } from '../mounts/mounts.js';
import { assess } from './certificate-states.js';
import { gather, pagesOf } from './listing.js';

/** @typedef {import('./certificate-states.js').Certificate} Certificate */

/** @param {AbortSignal} [signal] @returns {Promise<import('./listing.js').Listing<Certificate>>} */
export async function certificates(signal) {
  const lists = (await mounts())
    .filter(({ type }) => type === 'pki')
    .flatMap(({ path: mount }) =>
      ['certs', 'issuers'].map((kind) => ({ mount, kind, path: `${mount}${kind}/detailed/` })),
    );
  const can = await rights(Object.fromEntries(lists.map(({ path }) => [path, [path, 'list']])));
  /** @type {import('./listing.js').Source<Certificate>[]} */
  const sources = lists
    .filter(({ path }) => can[path])
    .map(({ mount, kind, path }) =>
      pagesOf(
        path,
        (key) => /** @type {Partial<Certificate>} */ ({ mount, issuer_id: kind === 'issuers' ? key : '' }),
        signal,
      ),
    );
  return gather(sources, sources.length < lists.length);
}

/** Certificates that end soon and have no successor, and default issuers that have ended. */
export async function expiringCertificates() {
  return assess((await certificates()).rows.peek(), Date.now()).filter(
    (one) => (one.state === 'expiring' && !one.is_issuer) || (one.state === 'expired' && one.is_default),
  );
}
