// The address of an application's page. An application is a role of an auth method.

import { href } from '../../lib/paths.js';

/** @param {string} mount such as `kubernetes/` or `auth/kubernetes/` @param {string} role */
export const applicationPage = (mount, role) => `access/applications/${mount.replace(/^auth\/|\/$/g, '')}/${role}`;

/** @param {string} mount @param {string} role */
export const applicationAddress = (mount, role) => href(applicationPage(mount, role));
