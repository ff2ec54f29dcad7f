// Enables a login method.

import { write } from '../../lib/api.js';
import { href } from '../../lib/paths.js';
import { forgetRights } from '../../lib/rights.js';
import { go } from '../../lib/router.js';
import { texts } from '../../texts.js';
import { setup } from '../../texts/setup.js';
import { COLLECTIONS } from './auth-methods.js';
import { openDialog } from '../dialog.js';
import { button, check, field, form, select } from '../fields.js';
import { toast } from '../toast.js';

const t = setup.logins;

/** Every server has exactly one mount of the type `token`. */
const TYPES = Object.keys(COLLECTIONS).filter((type) => type !== 'token');

export const enableMethod = () =>
  openDialog(t.enableTitle, (close) =>
    form(
      {
        label: t.enable,
        more: button(texts.cancel, () => close()),
        submit: async ({ type, path, description, visible }) => {
          const place = path.trim().replace(/^\/+|\/+$/g, '') || type;
          await write(`sys/auth/${place}`, {
            type,
            description: description.trim(),
            config: visible ? { listing_visibility: 'unauth' } : {},
          });
          forgetRights();
          close();
          await go(href(`access/logins/${place}/`));
          toast(t.enabled(place));
        },
      },
      field(t.type, {
        control: select(
          TYPES.map((type) => [type, t.types[type]]),
          { name: 'type', autofocus: true },
        ),
      }),
      field(t.path, { name: 'path', hint: t.pathHint, autocomplete: 'off', spellcheck: 'false' }),
      field(t.description, { name: 'description' }),
      check(t.visibleLabel, { name: 'visible' }),
    ),
  );
