// Grants what people need on their account page.

import { identity } from '../../texts/identity.js';

const t = identity.selfService;

/** @type {import('../../lib/rights.js').Needs} */
export const SELF_SERVICE_NEEDS = {
  listPolicies: ['sys/policies/acl/', 'list'],
  grant: ['sys/policies/acl/*', 'update'],
};

/** @param {string} path */
async function grant(path) {
  const { addRule } = await import('../policies/add-rule.js');
  await addRule(`path ${JSON.stringify(path)} {\n  capabilities = ["update"]\n}`, []);
}

/** @param {import('./directory.js').Directory} directory @param {Record<string, boolean>} can */
export const selfServiceItems = ({ mounts }, can) =>
  can.listPolicies && can.grant
    ? [
        ...(mounts ?? [])
          .filter(({ type }) => type === 'userpass')
          .map(({ name }) => ({ label: t.password(name), action: () => grant(`auth/${name}/change-password`) })),
        { label: t.totp, action: () => grant('identity/mfa/method/totp/generate') },
      ]
    : [];
