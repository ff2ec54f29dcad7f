// The login form: on its own page, or in a dialog over the page when a session has expired.

import { read, write } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { namespace as present, namespacePath } from '../../lib/paths.js';
import { begin, beginWithToken, keep } from '../../lib/session.js';
import { signal } from '../../lib/signals.js';
import { texts } from '../../texts.js';
import { check, field, form, select } from '../fields.js';

const t = texts.login;
const REMEMBERED = 'coffer.method';
const LAST_NAMESPACE = 'coffer.namespace';

/** Teams often log in above the namespace that a link leads to. */
export function usualNamespace() {
  const last = localStorage.getItem(LAST_NAMESPACE);
  return last !== null && present.startsWith(last) ? last : present;
}

/** @typedef {{ id: string, label: string, type: string, mount: string, isListed?: boolean }} Method */

/**
 * The methods that operators list (`listing_visibility=unauth`), then those that every server may have.
 * @param {string} namespace
 */
export async function methods(namespace) {
  const answer = await read('sys/internal/ui/mounts', { token: '', namespace, quiet: true }).catch(() => null);
  /** @type {Method[]} */
  const listed = Object.entries(answer?.data?.auth ?? {})
    .map(([path, { type, description }]) => {
      const mount = path.replace(/\/$/, '');
      return {
        id: `${type}:${mount}`,
        type,
        mount,
        isListed: true,
        label: description || (mount === type ? (t.types[type] ?? type) : mount),
      };
    })
    .filter(({ type }) => Object.hasOwn(t.types, type) && type !== 'token');
  const general = ['token', 'userpass', 'ldap', 'oidc']
    .filter((type) => !listed.some((method) => method.type === type && method.mount === type))
    .map((type) => ({ id: type, type, mount: type, label: t.types[type] }));
  return [...listed, ...general];
}

/**
 * @param {{ methods: Method[], namespace: string, done: (namespace: string) => unknown, isDialog?: boolean }} options
 *   `methods` are those of `namespace`; `done` runs when the session has begun
 */
export function loginForm({ methods: first, namespace, done, isDialog = false }) {
  const remembered = localStorage.getItem(REMEMBERED);
  const all = signal(first);
  const method = signal(first.find(({ id }) => id === remembered) ?? first[0]);
  /** What the server still wants after the credentials. */
  const second = signal(/** @type {any} */ (null));

  /** @param {any} auth */
  const finish = async (auth) => {
    if (auth?.mfa_requirement) {
      second.value = auth.mfa_requirement;
      return;
    }
    await begin(auth, namespace);
    await done(namespace);
  };

  const changeNamespace = async (/** @type {string} */ typed) => {
    namespace = namespacePath(typed);
    const found = await methods(namespace);
    if (namespace !== namespacePath(typed)) return;
    // The chosen method stays, and with it what was typed.
    const chosen = method.peek();
    all.value = found.some(({ id }) => id === chosen.id) ? found : [...found, chosen];
  };

  const credentials = () => {
    const { type, mount, isListed } = method.value;
    const path =
      !isListed &&
      type !== 'token' &&
      h(
        'details',
        null,
        h('summary', null, t.otherPath),
        field(t.path, { name: 'mount', value: mount, hint: t.pathHint }),
      );
    /** @param {Record<string, string>} data */
    const at = (data) => (data.mount || mount).replace(/^(auth\/)?\/*|\/+$/g, '');
    // A session that continues in a dialog stays as it was.
    const stay = !isDialog && check(t.keep, { name: 'keep', checked: true });
    /** @param {Record<string, string>} data */
    const remember = (data) => {
      if (isDialog) return;
      keep(data.keep === 'on');
      if (present || namespace) localStorage.setItem(LAST_NAMESPACE, namespace);
    };
    if (type === 'token') {
      return form(
        {
          label: t.action,
          submit: async (data) => {
            remember(data);
            await beginWithToken(data.token);
            await done(namespace);
          },
        },
        field(t.token, { name: 'token', type: 'password', required: true, autofocus: true }),
        stay,
      );
    }
    if (type === 'oidc' || type === 'jwt') {
      return form(
        {
          label: t.continue,
          submit: async (data) => {
            remember(data);
            const { authorise } = await import('./oidc.js');
            const answer = await authorise(at(data), data.role ?? '', isDialog, namespace);
            if (answer) await finish(answer);
          },
        },
        field(t.role, { name: 'role', hint: t.roleHint }),
        path,
        stay,
      );
    }
    return form(
      {
        label: t.action,
        submit: async (data) => {
          remember(data);
          const answer = await write(
            `auth/${at(data)}/login/${data.username.trim()}`,
            { password: data.password },
            { token: '', namespace, quiet: true },
          );
          await finish(answer.auth);
        },
      },
      field(t.username, { name: 'username', autocomplete: 'username', required: true, autofocus: true }),
      field(t.password, { name: 'password', type: 'password', autocomplete: 'current-password', required: true }),
      path,
      stay,
    );
  };

  return h('div', { class: 'stack' }, () =>
    second.value
      ? passcodeForm(second.value, namespace, finish, () => {
          second.value = null;
        })
      : [
          !isDialog && namespaceField(namespace, changeNamespace),
          () =>
            field(t.method, {
              control: select(
                all.value.map(({ id, label }) => [id, label]),
                {
                  value: method.peek().id,
                  onchange: (/** @type {any} */ event) => {
                    method.value = all.peek()[event.target.selectedIndex];
                    localStorage.setItem(REMEMBERED, method.peek().id);
                  },
                },
              ),
            }),
          credentials,
        ],
  );
}

/** @param {string} namespace @param {(typed: string) => unknown} changed */
const namespaceField = (namespace, changed) =>
  h(
    'details',
    { open: namespace !== '' },
    h('summary', null, t.otherNamespace),
    field(texts.namespace.label, {
      value: namespace.slice(0, -1),
      hint: t.namespaceHint,
      oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => changed(target.value),
    }),
  );

/**
 * The second factor: one passcode for each rule that asks for one.
 * @param {any} requirement
 * @param {string} namespace of the login
 * @param {(auth: any) => Promise<void>} finish
 * @param {() => void} back
 */
export function passcodeForm(requirement, namespace, finish, back) {
  const rules = Object.entries(requirement.mfa_constraints ?? {});
  return form(
    {
      label: t.action,
      more: h('button', { type: 'button', class: 'button quiet', onclick: back }, texts.back),
      submit: async (data) => {
        /** @type {Record<string, string[]>} */
        const payload = {};
        rules.forEach(([, { any }], index) => {
          const id = data[`method-${index}`] ?? any[0].id;
          payload[id] =
            any.find((/** @type {any} */ method) => method.id === id)?.uses_passcode === false
              ? []
              : [data[`code-${index}`].trim()];
        });
        const answer = await write(
          'sys/mfa/validate',
          { mfa_request_id: requirement.mfa_request_id, mfa_payload: payload },
          { token: '', namespace, quiet: true },
        );
        await finish(answer.auth);
      },
    },
    h('div', null, h('h2', null, t.second), h('p', { class: 'muted' }, t.secondHint)),
    ...rules.map(([name, { any }], index) => [
      any.length > 1 &&
        field(t.device, {
          control: select(
            any.map((/** @type {any} */ method) => [method.id, method.name || method.type]),
            { name: `method-${index}` },
          ),
        }),
      field(rules.length > 1 ? t.passcodeFor(name) : t.passcode, {
        name: `code-${index}`,
        inputmode: 'numeric',
        autocomplete: 'one-time-code',
        autofocus: index === 0,
        maxlength: 10,
      }),
    ]),
    h('p', { class: 'hint' }, t.noKey),
  );
}
