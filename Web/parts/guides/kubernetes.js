// The guide to a role for pods.

import { read, write } from '../../lib/api.js';
import { guides } from '../../texts/guides.js';
import { HOUR, applicationSecrets, mount, record, stored } from './items.js';
import { AUDIENCE, PRINT_CONNECTION, REVIEWER, reviewBinding, serviceAccount, syncedSecret } from './manifests.js';
import { more, pair } from './questions.js';
import { isLoopback, itemsOf, sharedAddress } from './rules.js';
import { snippet } from './snippet.js';
import { finding, trialLogin } from './trial.js';

/** @typedef {import('./questions.js').Answers} Answers */
/** @typedef {import('./questions.js').Questions} Questions */

const t = guides.kubernetes;
const OWN_CLUSTER = 'https://kubernetes.default.svc';

/** @param {Answers} answers */
const configOf = (answers) => `auth/${answers.mount}/config`;
/** The one that the test and the manifests use. @param {Answers} answers */
const accountOf = ({ account, application }) => (account && account !== '*' ? account : application);

/** @param {Questions} ask */
const inside = (ask) => [
  pair(ask.text('ownNamespace', { rule: 'label' }), ask.text('ownAccount', { rule: 'domain' })),
  () =>
    snippet(t.binding, reviewBinding(ask.answer('ownNamespace').value, ask.answer('ownAccount').value), {
      file: 'token-review.yaml',
    }),
];

/** @param {Questions} ask */
const outside = (ask) => [
  snippet(t.reviewer, REVIEWER, { file: 'reviewer.yaml' }),
  snippet(t.print, PRINT_CONNECTION),
  ask.text('host', { rule: 'url' }),
  ask.text('authority', { rule: 'certificate', isOptional: true }),
  ask.text('reviewer', { isSecret: true }),
];

/** @param {Answers} answers */
function configuration(answers) {
  const isOutside = answers.where === 'outside';
  const host = isOutside ? answers.host : OWN_CLUSTER;
  return record({
    kind: guides.kinds.connection,
    name: host,
    path: configOf(answers),
    isPermanent: true,
    fields: {
      kubernetes_host: host,
      kubernetes_ca_cert: isOutside ? answers.authority : '',
      disable_local_ca_jwt: isOutside,
    },
    uncompared: isOutside ? { token_reviewer_jwt: answers.reviewer.trim() } : {},
  });
}

/** @type {import('./wizard.js').Connection} */
const connection = {
  title: t.second,
  mount: (answers) => mount('auth', answers.mount, { type: 'kubernetes' }),
  needs: (answers) => [[configOf(answers), 'read']],
  async find(answers, written) {
    const found = written.has(configOf(answers)) ? null : await stored(configOf(answers));
    return found && guides.connected(answers.mount, found.kubernetes_host);
  },
  questions: async (ask) => () => [
    ask.choice('where'),
    () => (ask.answer('where').value === 'inside' ? inside : outside)(ask),
  ],
  items: (answers) => [configuration(answers)],
  probe: {
    table: 'auth',
    type: 'kubernetes',
    configuration,
    questions: {
      'API server': 'host',
      kubernetes_host: 'host',
      kubernetes_ca_cert: 'authority',
      reviewer: 'reviewer',
      token_reviewer_jwt: 'reviewer',
    },
  },
};

/** @param {Answers} answers */
function role(answers) {
  const { application, namespace } = answers;
  const policies = [...new Set([application, ...itemsOf(answers.policies)])];
  return record({
    kind: guides.kinds.role,
    name: application,
    detail: t.detail(answers.account || application, namespace, policies),
    path: `auth/${answers.mount}/role/${application}`,
    fields: {
      bound_service_account_names: [answers.account || application],
      bound_service_account_namespaces: [namespace],
      audience: AUDIENCE,
      token_policies: policies,
      token_ttl: HOUR,
      // The reviewer cannot tell at a renewal whether the ServiceAccount still exists.
      token_max_ttl: 24 * HOUR,
    },
  });
}

/** @param {Answers} answers @returns {import('./trial.js').Findings} */
async function* run(answers) {
  const login = { role: answers.application, jwt: answers.jwt.trim() };
  const { data } = await write(`${configOf(answers)}/check`, login);
  yield* data.findings;
  if (!data.ok) return;
  if (!login.jwt) return yield finding(guides.trial.login, t.noToken, 'skipped');
  const { auth } = await write(`auth/${answers.mount}/login`, login, { token: '' });
  yield* trialLogin(auth, async function* (token) {
    const path = `${answers.kv}/data/${answers.application}/${answers.secret}`;
    const { status } = await read(path, { token, accept: [403, 404] });
    if (status === 403) yield finding(t.access, guides.trial.cannotRead(path), 'failed');
    else yield status === 404 ? finding(t.access, t.noSecret(path), 'skipped') : finding(t.access, t.reads(path));
  });
}

/** @type {import('./wizard.js').Guide} */
export const kubernetes = {
  id: 'kubernetes',
  defaults: () => ({
    mount: 'kubernetes',
    kv: 'secret',
    secret: 'config',
    address: sharedAddress(),
    ownNamespace: 'coffer',
    ownAccount: 'coffer',
  }),
  questions: (ask) => [
    pair(ask.text('application', { rule: 'name' }), ask.text('namespace', { rule: 'label' })),
    ask.text('account', { rule: 'account', isOptional: true }),
    ask.text('address', { rule: 'url', objection: () => isLoopback(ask.answers.address) && t.loopback }),
    more(
      ask.policies('policies'),
      ask.text('mount', { rule: 'path' }),
      pair(ask.text('kv', { rule: 'path' }), ask.text('secret', { rule: 'path' })),
    ),
  ],
  connection,
  items: (answers) => [...applicationSecrets(answers.kv, answers.application), role(answers)],
  preparation: async (answers) =>
    snippet(t.account, serviceAccount(answers.namespace, accountOf(answers)), { file: 'account.yaml' }),
  test: {
    needs: (answers) => [[`${configOf(answers)}/check`, 'update']],
    introduction(ask) {
      const [{ namespace }, account] = [ask.answers, accountOf(ask.answers)];
      return [
        snippet(t.token, `kubectl create token ${account} -n ${namespace} --audience=${AUDIENCE} --duration=10m`),
        ask.text('jwt', { isSecret: true, isOptional: true }),
      ];
    },
    run,
  },
  usage: async (answers) => [
    snippet(t.operator, `coffer kubernetes manifests -address='${answers.address}' | kubectl apply -f -`),
    snippet(t.sync, syncedSecret({ ...answers, account: accountOf(answers) }), { file: 'secrets.yaml' }),
  ],
};
