// What answers may look like. They become parts of paths, policies, SQL, manifests and commands, so no rule admits a
// character that has a meaning where its answer goes.

export const RULES = {
  /** Valid in Kubernetes, and short enough for a suffix in PostgreSQL. */
  name: /^[a-z0-9]([a-z0-9-]{0,48}[a-z0-9])?$/,
  label: /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
  path: /^\w[\w.-]*(\/\w[\w.-]*)*$/,
  identifier: /^\w([\w-]{0,61}\w)?$/,
  domain: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/,
  account: /^(\*|[a-z0-9]([a-z0-9.-]*[a-z0-9])?)$/,
  host: /^([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?$/i,
  url: /^https?:\/\/([\w.-]+|\[[\da-fA-F:]+\])(:\d{1,5})?(\/[\w.~%/:@-]*)?$/,
  certificate: /^-----BEGIN CERTIFICATE-----[^]+-----END CERTIFICATE-----$/,
};

/** The items of an answer that is a list. @param {string} answer */
export const itemsOf = (answer) =>
  answer
    .split(',')
    .map((item) => item.trim())
    .filter(Boolean);

/** Other machines cannot reach such an address. @param {string} url */
export const isLoopback = (url) =>
  URL.canParse(url) && /^((.+\.)?localhost\.?|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/.test(new URL(url).hostname);

/** The browser's address of Coffer, unless it is a forwarded port. */
export const sharedAddress = () => (isLoopback(location.origin) ? '' : location.origin);
