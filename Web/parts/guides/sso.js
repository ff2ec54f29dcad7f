// The guide to single sign-on with an OpenID provider.

import { namespaceVariable, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/paths.js';
import { guides } from '../../texts/guides.js';
import { authorise, redirectURI } from '../session/oidc.js';
import { admission, externalGroup } from './group-mapping.js';
import { ADMINISTRATOR, HOUR, administratorPolicy, mount, mountAt, record, stored } from './items.js';
import { more, pair } from './questions.js';
import { itemsOf } from './rules.js';
import { snippet } from './snippet.js';
import { finding, trialLogin } from './trial.js';

/** @typedef {import('./questions.js').Answers} Answers */
/** @typedef {import('./questions.js').Questions} Questions */

const t = guides.sso;

/** @param {Answers} answers */
const configOf = (answers) => `auth/${answers.mount}/config`;
/** @param {Answers} answers */
const redirectURIs = (answers) => [redirectURI(answers.mount), 'http://localhost:8250/oidc/callback'];
/** Google puts no groups into its tokens. @param {string} provider */
const hasGroups = (provider) => provider !== 'google';

/** @param {Questions} ask */
function groupQuestions(ask) {
  const objection = () => {
    const { administrators, users, policies } = ask.answers;
    if (!users) return (!administrators || policies) && t.noGroup;
    return users.toLowerCase() === administrators.toLowerCase() && t.sameGroup;
  };
  return pair(ask.text('administrators', { isOptional: true }), ask.text('users', { isOptional: true, objection }));
}

/** @param {Answers} answers */
const configuration = (answers) =>
  record({
    kind: guides.kinds.connection,
    name: answers.issuer,
    path: configOf(answers),
    isPermanent: true,
    fields: {
      oidc_discovery_url: answers.issuer,
      oidc_discovery_ca_pem: answers.authority,
      oidc_client_id: answers.client,
      default_role: answers.role,
    },
    uncompared: { oidc_client_secret: answers.clientSecret.trim() },
  });

/** @param {string} path @returns {import('./plan.js').Item} */
const onLoginPage = (path) => ({
  kind: t.offer,
  name: `${path}/`,
  isLast: true,
  reads: [],
  writes: [[`sys/auth/${path}/tune`, 'update']],
  inspect: async () => ({
    state: (await mountAt('auth', path))?.config?.listing_visibility === 'unauth' ? 'present' : 'missing',
  }),
  create: () => write(`sys/auth/${path}/tune`, { listing_visibility: 'unauth' }),
});

/** @type {import('./wizard.js').Connection} */
const connection = {
  title: t.second,
  mount: (answers) => mount('auth', answers.mount, { type: 'oidc' }),
  needs: (answers) => [[configOf(answers), 'read']],
  async find(answers, written) {
    const found = written.has(configOf(answers)) ? null : await stored(configOf(answers));
    if (found && !found.oidc_client_id) throw new Error(t.noClient(answers.mount));
    return found && guides.connected(answers.mount, found.oidc_discovery_url);
  },
  questions: async (ask) => () => [
    snippet({ name: t.redirects, about: t.register[ask.answers.provider] }, redirectURIs(ask.answers).join('\n')),
    ask.text('issuer', { rule: 'url' }),
    pair(ask.text('client'), ask.text('clientSecret', { isSecret: true })),
    more(ask.text('authority', { rule: 'certificate', isOptional: true })),
  ],
  items: (answers) => [configuration(answers), onLoginPage(answers.mount)],
  probe: {
    table: 'auth',
    type: 'oidc',
    // The check would miss the default role.
    configuration: (answers) => configuration({ ...answers, role: '' }),
    questions: {
      oidc_discovery_url: 'issuer',
      issuer: 'issuer',
      keys: 'issuer',
      oidc_discovery_ca_pem: 'authority',
      client: 'clientSecret',
    },
  },
};

/** @param {Answers} answers */
function items(answers) {
  const byGroup = hasGroups(answers.provider);
  const [administrators, users] = byGroup ? [answers.administrators, answers.users] : [];
  const claim = byGroup ? answers.claim : 'hd';
  const admitted = byGroup ? [answers.administrators, answers.users].filter(Boolean) : [answers.domain];
  const policies = itemsOf(answers.policies);
  const path = `auth/${answers.mount}/role/${answers.role}`;
  return [
    record({
      kind: guides.kinds.role,
      name: answers.role,
      detail: t.roleDetail(byGroup ? [] : policies),
      path,
      fields: {
        role_type: 'oidc',
        user_claim: 'sub',
        groups_claim: byGroup ? claim : '',
        oidc_scopes: answers.scopes.split(/[\s,]+/).filter(Boolean),
        allowed_redirect_uris: redirectURIs(answers),
        token_policies: byGroup ? [] : policies,
        token_ttl: 8 * HOUR,
        // Only a new login notices that somebody has left a group.
        token_max_ttl: 24 * HOUR,
      },
      uncompared: {
        bound_claims: { [claim]: admitted },
        claim_mappings: { preferred_username: 'username', email: 'email' },
      },
    }),
    admission(path, claim, admitted),
    ...(administrators ? [administratorPolicy(), externalGroup(answers.mount, administrators, [ADMINISTRATOR])] : []),
    ...(users ? [externalGroup(answers.mount, users, policies)] : []),
  ];
}

/** @param {Answers} answers @returns {import('./trial.js').Findings} */
async function* run(answers) {
  const { data } = await write(`${configOf(answers)}/check`, { role: answers.role });
  yield* data.findings;
  if (!data.ok) return;
  /** @type {import('./trial.js').Login} */
  const login = await authorise(answers.mount, answers.role, true);
  yield* trialLogin(login, async function* () {
    if (!hasGroups(answers.provider)) return;
    const mapped = [...(answers.administrators ? [ADMINISTRATOR] : []), ...itemsOf(answers.policies)];
    const granted = mapped.filter((name) => login.identity_policies?.includes(name));
    yield granted.length ? finding(t.mapping, t.granted(granted)) : finding(t.mapping, t.notGranted, 'skipped');
  });
}

/** @type {import('./wizard.js').Guide} */
export const sso = {
  id: 'sso',
  defaults: () => ({ mount: 'oidc', role: 'people', claim: 'groups', scopes: 'profile, email' }),
  questions: (ask) => [
    ask.choice('provider'),
    () => (hasGroups(ask.answer('provider').value) ? groupQuestions(ask) : ask.text('domain', { rule: 'domain' })),
    ask.policies('policies'),
    ask.text('scopes', { isOptional: true }),
    more(ask.text('claim'), pair(ask.text('mount', { rule: 'path' }), ask.text('role', { rule: 'name' }))),
  ],
  connection,
  items,
  test: {
    needs: (answers) => [[`${configOf(answers)}/check`, 'update']],
    introduction: ({ answers }) => [
      h('p', null, t.test),
      hasGroups(answers.provider) && h('p', { class: 'muted' }, t.missingClaim(answers.claim)),
    ],
    run,
  },
  usage: async (answers) => [
    h('p', null, t.names),
    snippet(t.link(answers.role), location.origin + href('login')),
    snippet(
      t.command,
      `${namespaceVariable}coffer login -address='${location.origin}' -method=oidc -path=${answers.mount} role=${answers.role}`,
    ),
    snippet({ name: t.redirects, about: t.keepRedirects }, redirectURIs(answers).join('\n')),
  ],
};
