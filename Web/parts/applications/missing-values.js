// The values that an application declares, and that its secrets lack.

import { h } from '../../lib/dom.js';
import { readIfAllowed } from '../../lib/rights.js';
import { applications } from '../../texts/applications.js';
import { loaded } from '../operations/loaded.js';
import { bullets } from '../page.js';
import { message } from '../states.js';

const t = applications.missing;

/** @param {string[]} policies those of its role */
export const missingValues = (policies) =>
  loaded(
    (signal) => readIfAllowed('sys/config/missing-values', signal),
    (answer) => {
      /** @type {{ policy: string, secret: string, key: string }[]} */
      const values = answer?.values ?? [];
      const own = values.filter(({ policy }) => policies.includes(policy));
      if (!own.length) return null;
      return message('warning', h('b', null, t.title), bullets(own.map(({ key, secret }) => t.value(key, secret))));
    },
  );
