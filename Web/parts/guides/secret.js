// The guide to a first secret.

import { namespaceVariable, read, remove, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href, namespace } from '../../lib/paths.js';
import { guides } from '../../texts/guides.js';
import { applicationSecrets, noting, stored } from './items.js';
import { existing } from './plan.js';
import { more, pair } from './questions.js';
import { snippet } from './snippet.js';
import { finding, trialLogin } from './trial.js';

/** @typedef {import('./questions.js').Answers} Answers */

const t = guides.secret;
/** An orphan has no entity, so the person's own policies cannot make the test pass. */
const CREATE_TOKEN = 'auth/token/create-orphan';

/** @param {Answers} answers */
const nameOf = ({ kv, application, secret }) => `${kv}/${application}/${secret}`;
/** @param {Answers} answers */
const pathOf = ({ kv, application, secret }) => `${kv}/data/${application}/${secret}`;

/** @param {Answers} answers @returns {import('./plan.js').Item} */
function firstVersion(answers) {
  const [path, { key, value }] = [pathOf(answers), answers];
  const metadata = `${answers.kv}/metadata/${answers.application}/${answers.secret}`;
  let isOwn = false;
  return {
    kind: t.first,
    name: nameOf(answers),
    detail: t.detail(key),
    page: `secrets/${nameOf(answers)}`,
    reads: [[path, 'read']],
    writes: [[path, 'create']],
    async inspect() {
      const found = await stored(path);
      return found ? existing(found.data?.[key] === value ? [] : [t.otherValue]) : { state: 'missing' };
    },
    async create() {
      // Metadata can exist before the first version, and would go with it.
      const isNew = (await read(metadata, { accept: [403, 404], quiet: true })).status === 404;
      await noting(write(path, { data: { [key]: value }, options: { cas: 0 } }), () => (isOwn = isNew));
    },
    async undo() {
      const found = isOwn && (await stored(path));
      if (!found) return;
      if (found.metadata.version !== 1 || found.data?.[key] !== value)
        throw new Error(guides.review.inUse(nameOf(answers)));
      await remove(metadata);
    },
  };
}

/** @type {import('./wizard.js').Guide} */
export const secret = {
  id: 'secret',
  defaults: () => ({ kv: 'secret', secret: 'config' }),
  questions: (ask) => [
    pair(ask.text('application', { rule: 'name' }), ask.text('secret', { rule: 'path' })),
    pair(ask.text('key', { rule: 'identifier' }), ask.text('value', { isSecret: true })),
    more(ask.text('kv', { rule: 'path' })),
  ],
  items: (answers) => [...applicationSecrets(answers.kv, answers.application), firstVersion(answers)],
  test: {
    startsAtOnce: true,
    needs: () => [
      [CREATE_TOKEN, 'update'],
      [CREATE_TOKEN, 'sudo'],
    ],
    introduction: () => h('p', null, t.test),
    async *run(answers) {
      const { auth } = await write(CREATE_TOKEN, { policies: [answers.application], ttl: '1m' });
      yield* trialLogin(auth, async function* (token) {
        const { data, status } = await read(pathOf(answers), { token, accept: [403, 404] });
        if (data?.data?.[answers.key] === answers.value) yield finding(t.first, t.isRead);
        else yield finding(t.first, status === 403 ? guides.trial.cannotRead(pathOf(answers)) : t.otherValue, 'failed');
      });
    },
  },
  async usage(answers) {
    const [name, { key, application }] = [nameOf(answers), answers];
    const variable = key.toUpperCase().replaceAll('-', '_').replace(/^\d/, '_$&');
    return [
      h('p', null, guides.givePolicy(application), ' ', h('a', { href: href(`secrets/${name}`) }, t.open)),
      snippet(
        t.command,
        `${namespaceVariable}coffer exec -address='${location.origin}' -env=${variable}=${name}#${key} -- ./${application}`,
      ),
      snippet(
        t.request,
        `curl -H "X-Vault-Token: $VAULT_TOKEN" '${location.origin}/v1/${namespace}${pathOf(answers)}'`,
      ),
    ];
  },
};
