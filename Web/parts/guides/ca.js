// The guide to a certificate authority: a root that signs only an intermediate, which issues all certificates.

import { list, remove, request, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { guides } from '../../texts/guides.js';
import { HOUR, mount, mountAt, policy, record, stored } from './items.js';
import { existing } from './plan.js';
import { more, pair } from './questions.js';
import { sharedAddress } from './rules.js';
import { snippet } from './snippet.js';
import { finding } from './trial.js';

/** @typedef {import('./questions.js').Answers} Answers */
/** @typedef {import('./plan.js').Item} Item */

const t = guides.ca;
const YEAR = 365 * 24 * HOUR;
const [ROOT_TTL, INTERMEDIATE_TTL] = [10 * YEAR, 5 * YEAR];
const KEY_NAME = 'issuing-1';

/** @param {string} path @param {number} ttl */
const engine = (path, ttl) => mount('secret', path, { type: 'pki', config: { max_lease_ttl: ttl } });
/** @param {string} path */
const hasIssuer = async (path) =>
  Boolean(await mountAt('secret', path)) && (await list(`${path}/issuers`, { quiet: true })).length > 0;
/** @param {Answers} answers */
const issuePath = (answers) => `${answers.mount}/issue/${answers.role}`;
/** @param {Answers} answers */
const policyOf = ({ role }) => `${role}-certificates`;

/** Where clients find the issuers and revocation lists of a mount. @param {string} path @param {string} address */
function urls(path, address) {
  const base = `${address.replace(/\/+$/, '')}/v1/${namespace}${path}`;
  const isSet = (/** @type {import('./items.js').Fields} */ found) => Object.values(found).flat().some(Boolean);
  return [
    record({
      kind: t.address,
      name: `${path}/`,
      detail: base,
      path: `${path}/config/cluster`,
      fields: { path: base, aia_path: base },
      isPermanent: true,
      isSet,
    }),
    record({
      kind: t.urls,
      name: `${path}/`,
      path: `${path}/config/urls`,
      fields: {
        enable_templating: true,
        issuing_certificates: ['{{cluster_aia_path}}/issuer/{{issuer_id}}/der'],
        crl_distribution_points: ['{{cluster_aia_path}}/issuer/{{issuer_id}}/crl/der'],
        ocsp_servers: ['{{cluster_aia_path}}/ocsp'],
      },
      isSet,
    }),
  ];
}

/** @param {string} path */
const automaticTidy = (path) =>
  record({
    ...t.tidy,
    name: `${path}/`,
    path: `${path}/config/auto-tidy`,
    fields: { enabled: true, tidy_cert_store: true, tidy_revoked_certs: true },
    isSet: ({ enabled }) => enabled === true,
  });

/**
 * The first issuer of a mount.
 * @param {string} path
 * @param {Omit<Item, 'reads' | 'inspect'>} item
 * @returns {Item}
 */
function firstIssuer(path, item) {
  /** @type {string[]} */
  let own = [];
  return {
    ...item,
    page: `setup/engines/${path}/`,
    reads: [[`${path}/keys/`, 'list']],
    async inspect(written) {
      if (!(await hasIssuer(path))) return { state: 'missing' };
      return existing(written.get(path)?.sent === item.name || own.length ? [] : [t.otherIssuer(path)]);
    },
    async create(written) {
      const before = await issuersAndKeys(path);
      try {
        await item.create(written);
      } finally {
        own = (await issuersAndKeys(path)).filter((one) => !before.includes(one));
      }
      written.set(path, { sent: item.name, stored: null });
    },
    async undo(written) {
      await item.undo?.(written);
      for (const one of own) await remove(one);
      own = [];
    },
  };
}

/** Issuers first, because a key cannot be deleted before its issuer. @param {string} path */
async function issuersAndKeys(path) {
  const pathsOf = async (/** @type {string} */ kind) =>
    (await list(`${path}/${kind}s`, { quiet: true })).map((id) => `${path}/${kind}/${id}`);
  return [...(await pathsOf('issuer')), ...(await pathsOf('key'))];
}

/** @param {Answers} answers */
function root({ rootMount, organisation }) {
  const [name, path] = [`${organisation} Root`, `${rootMount}/root/generate/internal`];
  return firstIssuer(rootMount, {
    ...t.root,
    name,
    writes: [[path, 'update']],
    async create() {
      const body = {
        common_name: name,
        issuer_name: 'root-1',
        key_type: 'ec',
        ttl: ROOT_TTL,
        exclude_cn_from_sans: true,
      };
      // The server would warn of missing URLs. A root needs none, and the next items set them for what it signs.
      await write(path, body, { showsWarnings: true });
    },
  });
}

/** @param {Answers} answers */
function intermediate({ mount: path, rootMount, organisation }) {
  const subject = { common_name: `${organisation} Issuing`, exclude_cn_from_sans: true };
  const [generate, sign, store] = [
    `${path}/intermediate/generate`,
    `${rootMount}/root/sign-intermediate`,
    `${path}/intermediate/set-signed`,
  ];
  return firstIssuer(path, {
    ...t.intermediate,
    name: subject.common_name,
    writes: [
      [`${path}/keys/`, 'list'],
      [`${generate}/internal`, 'update'],
      [sign, 'update'],
      [store, 'update'],
      [`${path}/issuer/default`, 'patch'],
    ],
    async create() {
      // A run that ended halfway has left its key.
      /** @type {Record<string, { key_name: string }>} */
      const keys = (await request('LIST', `${path}/keys`, { accept: [404] })).data?.key_info ?? {};
      const {
        data: { csr },
      } = Object.values(keys).some(({ key_name }) => key_name === KEY_NAME)
        ? await write(`${generate}/existing`, { ...subject, key_ref: KEY_NAME })
        : await write(`${generate}/internal`, { ...subject, key_name: KEY_NAME, key_type: 'ec' });
      const { data } = await write(sign, { ...subject, csr, ttl: INTERMEDIATE_TTL });
      const imported = await write(store, {
        certificate: [...new Set([data.certificate, data.issuing_ca, ...data.ca_chain])].join('\n'),
      });
      await nameIssuers(path, imported.data);
    },
    /** An issuer stays if somebody has a valid certificate of it. */
    async undo() {
      const [issued, revoked] = await Promise.all([list(`${path}/certs`), list(`${path}/certs/revoked`)]);
      if (issued.length > revoked.length) throw new Error(guides.review.inUse(subject.common_name));
    },
  });
}

/** @param {string} path @param {{ imported_issuers: string[] | null, mapping: Record<string, string> }} imported */
async function nameIssuers(path, { imported_issuers: ids, mapping: keys }) {
  let roots = 0;
  for (const id of ids ?? []) {
    const key = keys[id];
    if (!key) roots += 1;
    await request('PATCH', `${path}/issuer/${id}`, { body: { issuer_name: key ? KEY_NAME : `root-${roots}` } });
  }
}

/** The top of the default issuer's chain. @param {string} path @returns {Promise<string>} */
const trustAnchor = async (path) => (await stored(`${path}/issuer/default/json`)).ca_chain.at(-1).trim();

/** @param {Answers} answers @returns {import('./trial.js').Findings} */
async function* run(answers) {
  const name = `coffer-test.${answers.domain}`;
  const anchor = await trustAnchor(answers.mount);
  const { data } = await write(issuePath(answers), { common_name: name, ttl: '5m' });
  yield finding(t.certificate, t.issued(name));
  yield data.ca_chain.at(-1).trim() === anchor
    ? finding(t.chain, t.anchored)
    : finding(t.chain, t.unanchored, 'failed');
  await write(`${answers.mount}/revoke`, { certificate: data.certificate });
  yield finding(guides.trial.cleanUp, t.revoked);
}

/** @type {import('./wizard.js').Guide} */
export const ca = {
  id: 'ca',
  defaults: () => ({ mount: 'pki', rootMount: 'pki-root', role: 'web', address: sharedAddress() }),
  questions: (ask) => [
    pair(ask.text('domain', { rule: 'domain' }), ask.text('role', { rule: 'name' })),
    more(ask.text('mount', { rule: 'path' })),
  ],
  connection: {
    title: t.second,
    mount: (answers) => engine(answers.mount, INTERMEDIATE_TTL),
    needs: () => [],
    find: async (answers) => ((await hasIssuer(answers.mount)) ? t.connected(answers.mount) : null),
    questions: async (ask) => () => [
      ask.text('organisation'),
      ask.text('address', { rule: 'url' }),
      more(
        ask.text('rootMount', {
          rule: 'path',
          objection: () => ask.answers.rootMount === ask.answers.mount && t.sameMount,
        }),
      ),
    ],
    items: (answers) => [
      ...urls(answers.mount, answers.address),
      engine(answers.rootMount, ROOT_TTL),
      root(answers),
      ...urls(answers.rootMount, answers.address),
      automaticTidy(answers.rootMount),
      automaticTidy(answers.mount),
      intermediate(answers),
    ],
  },
  items: (answers) => [
    record({
      kind: guides.kinds.role,
      name: answers.role,
      detail: t.roleDetail(answers.domain),
      path: `${answers.mount}/roles/${answers.role}`,
      fields: {
        allowed_domains: [answers.domain],
        allow_subdomains: true,
        allow_any_name: false,
        allow_localhost: false,
        allow_ip_sans: false,
        allow_wildcard_certificates: false,
        key_type: 'ec',
        ttl: 72 * HOUR,
        max_ttl: 720 * HOUR,
      },
    }),
    policy(policyOf(answers), [issuePath(answers), `${answers.mount}/sign/${answers.role}`], ['update']),
  ],
  test: {
    startsAtOnce: true,
    needs: (answers) => [
      [issuePath(answers), 'update'],
      [`${answers.mount}/revoke`, 'update'],
    ],
    introduction: () => h('p', null, t.test),
    run,
  },
  usage: async (answers) => [
    h(
      'p',
      null,
      guides.givePolicy(policyOf(answers)),
      ' ',
      h('a', { href: href(`credentials/${answers.mount}/${answers.role}`) }, t.open),
    ),
    snippet(t.anchor, await trustAnchor(answers.mount), { file: 'coffer-ca.crt' }),
  ],
};
