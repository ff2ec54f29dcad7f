import assert from 'node:assert/strict';
import { test } from 'node:test';

const FILES = '../../../../../Web/';
const { parse } = await import(`${FILES}lib/paths.js`);
const { bookmarkedAddress } = await import(`${FILES}parts/frame/bookmarks.js`);

const ID = '0b1c2d3e-0000-4000-8000-123456789abc';
const ENGINES = Object.entries({ secret: 'kv', 'team/kv': 'kv', pki: 'pki', db: 'database', transit: 'transit' }).map(
  ([path, type]) => ({ path: `${path}/`, type }),
);

test("Vault's addresses lead to the pages that do the same", () => {
  const pages = {
    '': 'home',
    dashboard: 'home',
    secrets: 'secrets/',
    'secrets/secret/show/app/db': 'secrets/secret/app/db',
    'secrets/secret/show/$1%20a?version=2': 'secrets/secret/%241%20a?version=2',
    'secrets/secret/list': 'secrets/secret/',
    'secrets/secret/list/app/': 'secrets/secret/app/',
    'secrets/secret/kv/list': 'secrets/secret/',
    'secrets/secret/kv/list/app/prod/': 'secrets/secret/app/prod/',
    'secrets/secret/kv/app%2F/directory': 'secrets/secret/app/',
    'secrets/secret/kv/app%2Fdetails/details?version=3': 'secrets/secret/app/details?version=3',
    'secrets-engines/team%2Fkv/kv/app/metadata/versions': 'secrets/team/kv/app',
    'secrets/gone/show/app': 'secrets/',
    'secrets/pki/pki/roles/web/generate': 'credentials/pki/web',
    'secrets/pki/pki/certificates': 'inventory/certificates',
    'secrets/pki/pki/overview': 'setup/engines/pki/',
    'secrets/db/credentials/reader': 'credentials/db/reader',
    'secrets/db/show/main': 'setup/engines/db/config/main',
    'secrets/transit/actions/orders': 'tools/transit/transit/orders',
    'policies/acl': 'access/policies',
    'policy/acl/admin/edit': 'access/policies/admin',
    access: 'access/logins',
    'access/userpass/item/user/show/ann': 'access/logins/userpass/users/ann',
    'access/oidc/configuration': 'access/logins/oidc/',
    'access/oidc/clients': 'access/oidc',
    [`access/identity/groups/${ID}/members`]: `access/people/group/${ID}`,
    'access/leases/list/': 'inventory/leases',
    'storage/raft': 'operations/health',
  };
  for (const [bookmark, page] of Object.entries(pages))
    assert.equal(bookmarkedAddress(parse(`/ui/vault/${bookmark}`), ENGINES), `/ui/${page}`, bookmark);
});
