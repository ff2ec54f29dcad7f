import assert from 'node:assert/strict';
import { test } from 'node:test';

const FILES = '../../../../../Web/parts/';
const { nodesOf, pageAt } = await import(`${FILES}operations/cluster.js`);
const { hasQuorum } = await import(`${FILES}operations/nodes.js`);
const { publicKeyOf } = await import(`${FILES}operations/pgp-key.js`);
const { problemsOf } = await import(`${FILES}operations/problems.js`);
const { ago } = await import(`${FILES}time.js`);

const REPORTS = [
  { api_address: 'https://a:8200', cluster_address: 'https://a:8201', active_node: true },
  { api_address: 'https://d:8200', cluster_address: 'https://d:8201', active_node: false },
];
const ill = (name, details) => ({ name, address: `${name}:8201`, status: 'voter', healthy: false, ...details });
const NODES = nodesOf(REPORTS, [
  { name: 'a', address: 'a:8201', status: 'leader', healthy: true, stable_since: 'start' },
  ill('b', { condition: 'sealed', condition_since: 'restart', api_address: 'https://b:8200' }),
  ill('c', { condition: 'unreachable', condition_since: null, api_address: '', stable_since: '1970' }),
  ill('d'),
]);

test('nodes have their states and API addresses, and nothing is guessed', () => {
  assert.deepEqual(
    NODES.map(({ state, since, address }) => [state, since, address]),
    [
      ['healthy', 'start', 'https://a:8200'],
      ['sealed', 'restart', 'https://b:8200'],
      ['unreachable', null, ''],
      ['unhealthy', null, 'https://d:8200'],
    ],
  );
  assert.deepEqual(
    nodesOf(REPORTS, []).map(({ state }) => state),
    ['healthy', 'unknown'],
  );
  assert.equal(pageAt('unix:///run/coffer', 'start'), '');
  assert.deepEqual(
    [1, 2].map((count) => hasQuorum(NODES.slice(0, count))),
    [true, false],
  );
});

test('the worst problems come first, each with its remedy', () => {
  const finding = (check, result, mount) => ({ check, result, mount, message: 'text', advice: '' });
  const findings = [
    finding('audit', 'warning'),
    finding('cluster', 'failure'),
    finding('cluster', 'failure', 'cluster/'),
    finding('auth/sso', 'failure', 'auth/sso/'),
    finding('leases', 'ok'),
    finding('policies', 'skipped'),
  ];
  const locked = [{ mount_accessor: 'auth_1', alias_identifiers: ['ann'] }];
  const found = problemsOf({ seal: {}, nodes: NODES }, { findings, locked, failingSeals: ['cloud'] });
  assert.deepEqual(
    found.map((one) => one.remedy?.href ?? one.locked),
    [
      'https://b:8200/ui/start',
      '/ui/operations/health',
      '/ui/setup/engines/cluster/',
      '/ui/access/logins/sso/',
      '/ui/operations/seals',
      '/ui/operations/audit',
      locked,
    ],
  );
});

test('warnings are known by their commands, and appear once', () => {
  const warnings = ['any: coffer read MOUNT/issuers/expiring', 'others: coffer kv stale', 'old: coffer migrate finish'];
  for (const findings of [undefined, warnings.map((message) => ({ check: 'status', result: 'warning', message }))]) {
    assert.deepEqual(
      problemsOf({ seal: { warnings }, nodes: [] }, { findings }).map(({ remedy, command }) => remedy?.href ?? command),
      ['/ui/inventory/certificates', '/ui/inventory/old-secrets', 'coffer migrate finish'],
    );
  }
});

test('listed problems are known by their kinds, and a failing seal appears once', () => {
  const ids = ['issuer_expiring:pki/1', 'secrets_overdue:secret/a', 'secrets_expiring:secret/b', 'seal_failing:cloud'];
  const findings = ids.map((id) => ({ id, check: 'status', result: 'warning', message: 'text', advice: '' }));
  assert.deepEqual(
    problemsOf({ seal: {}, nodes: [] }, { findings, failingSeals: ['cloud'] }).map(({ remedy }) => remedy?.href),
    ['/ui/operations/seals', '/ui/inventory/certificates', '/ui/inventory/old-secrets', '/ui/inventory/old-secrets'],
  );
});

test('times are rounded, in a unit that is fine enough', () => {
  const minutes = {
    59.9: 'in 1 hour',
    108: 'in 108 minutes',
    170: 'in 3 hours',
    '-2160': '36 hours ago',
    2879: 'in 2 days',
  };
  for (const [count, text] of Object.entries(minutes)) assert.equal(ago(count * 60_000), text);
});

test('only a single public PGP key is sent', () => {
  const armored = (key) => `-----BEGIN PGP-----\r\nComment: a\r\n\r\n${key}\r\n=AbCd\r\n-----END PGP-----\r\n`;
  for (const file of [armored('mQENBA=='), 'mQENBA==\n', [0x99, 1, 13, 4]])
    assert.equal(publicKeyOf(Buffer.from(file)), 'mQENBA==');
  for (const file of ['', 'no key!', armored('lQEN'), [0x95, 1], armored('mQEN').repeat(2)])
    assert.equal(publicKeyOf(Buffer.from(file)), null);
});
