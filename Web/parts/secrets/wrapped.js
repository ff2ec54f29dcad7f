// What a wrapped response has for people.

/**
 * The request that was wrapped tells where the values are. Their names do not: people choose those.
 * @param {string} path of that request
 * @param {Pick<import('../../lib/api.js').Answer, 'data' | 'auth' | 'body'>} answer
 * @returns {Record<string, any>}
 */
export function valuesOfWrapped(path, { data, auth, body }) {
  if (auth) return { ...data, token: auth.client_token };
  // Version 1 of the engine can have a folder `data`, too. Its reads have a lifetime, unless a further field ends that.
  const isVersionedRead = body?.mount_type === 'kv' && path.includes('/data/') && !body.lease_duration;
  return (isVersionedRead && Object.keys(data).sort().join() === 'data,metadata' ? data.data : null) ?? data ?? {};
}
