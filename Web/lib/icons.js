// Icons of 16 × 16, drawn as lines in the colour of the text.

const PATHS = {
  menu: 'M2 4h12M2 8h12M2 12h12',
  search: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM13.75 13.75l-3.5-3.5',
  folder: 'M1.75 12.75v-9.5h4l1.5 2h7v7.5z',
  key: 'M5.25 13.5a3 3 0 1 0 0-6 3 3 0 0 0 0 6zM7.5 8.25l6-6M10.75 5l2.25 2.25',
  lock: 'M3.25 7.25h9.5v6.5h-9.5zM5 7.25V5a3 3 0 0 1 6 0v2.25M8 9.75v1.5',
  right: 'M6 3.5L10.5 8 6 12.5',
  down: 'M3.5 6L8 10.5 12.5 6',
  left: 'M10 3.5L5.5 8l4.5 4.5',
  copy: 'M5.75 5.75h8v8h-8zM3.25 10.25h-1v-8h8v1',
  show: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8zM8 10a2 2 0 1 0 0-4 2 2 0 0 0 0 4z',
  hide: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8zM3 13L13 3',
  edit: 'M2.25 13.75l.75-3.5 7.5-7.5 2.75 2.75-7.5 7.5zM9 4.25L11.75 7',
  link: 'M6.5 9.5l3-3M7.25 4.5l1.25-1.25a3 3 0 0 1 4.25 4.25L11.5 8.75M8.75 11.5L7.5 12.75A3 3 0 0 1 3.25 8.5L4.5 7.25',
  more: 'M3.25 8h.01M8 8h.01M12.75 8h.01',
  equal: 'M3.5 6h9M3.5 10h9',
  unequal: 'M3.5 6h9M3.5 10h9M10.5 3l-5 10',
  pin: 'M6 2h4l-.5 4L12 9H4l2.5-3zM8 9v5',
  plus: 'M8 3v10M3 8h10',
  close: 'M4 4l8 8M12 4l-8 8',
  check: 'M3 8.5l3.5 3.5L13 4.5',
  warning: 'M8 2.25l6.25 11H1.75zM8 6.5V9.5M8 11.25v.01',
  info: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 7.5V11M8 5.25v.01',
  person: 'M8 8a2.75 2.75 0 1 0 0-5.5A2.75 2.75 0 0 0 8 8zM2.5 13.75c.5-2.25 2.75-3.5 5.5-3.5s5 1.25 5.5 3.5',
  shield: 'M8 1.75l5.5 2v4c0 3.25-2.25 5.5-5.5 6.5-3.25-1-5.5-3.25-5.5-6.5v-4z',
  database:
    'M2.75 4c0-1 2.25-1.75 5.25-1.75S13.25 3 13.25 4 11 5.75 8 5.75 2.75 5 2.75 4zM2.75 4v8' +
    'c0 1 2.25 1.75 5.25 1.75s5.25-.75 5.25-1.75V4M2.75 8c0 1 2.25 1.75 5.25 1.75S13.25 9 13.25 8',
  pulse: 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  history: 'M2.5 2.75v3h3M2.75 5.5a5.75 5.75 0 1 1-.5 3M8 5v3.25l2.25 1.5',
  trash: 'M2.5 4.25h11M6 4.25V2.5h4v1.75M4 4.25l.5 9.25h7l.5-9.25M6.75 7v3.75M9.25 7v3.75',
  terminal: 'M1.75 2.75h12.5v10.5H1.75zM4.5 6l2 2-2 2M8.5 10.25h3',
  reload: 'M13.5 2.75v3.5H10M13.1 6.25A5.5 5.5 0 1 0 13.5 9',
  leave: 'M6 2.5H2.5v11H6M10 4.5L13.5 8 10 11.5M13.5 8H6',
  home: 'M2.25 7L8 2.25 13.75 7v6.75h-4v-4h-3.5v4h-4z',
  certificate: 'M8 10a4 4 0 1 0 0-8 4 4 0 0 0 0 8zM5.5 9.25L5 14.25l3-1.5 3 1.5-.5-5',
  cloud: 'M4.5 12.5a3 3 0 0 1-.25-6 4 4 0 0 1 7.75.5 2.75 2.75 0 0 1-.25 5.5z',
  cube: 'M8 1.75l5.5 3v6.5l-5.5 3-5.5-3v-6.5zM2.5 4.75l5.5 3 5.5-3M8 7.75v6.5',
  clock: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 4.75V8l2.25 1.5',
  exchange: 'M2.5 5h11M11 2.5L13.5 5 11 7.5M13.5 11h-11M5 8.5L2.5 11 5 13.5',
  people:
    'M6 7.5a2.25 2.25 0 1 0 0-4.5 2.25 2.25 0 0 0 0 4.5zM1.5 13c.5-4 8.5-4 9 0M10.5 3.25a2.25 2.25 0 0 1 0 4M12 10.25c1.25.5 2.25 1.25 2.5 2.75',
  globe: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM2 8h12M8 2c3 3 3 9 0 12M8 2c-3 3-3 9 0 12',
  file: 'M3.5 1.75h5.75l3.25 3.25v9.25h-9zM6 8h4M6 10.75h4',
  list: 'M5.5 4h8M5.5 8h8M5.5 12h8M2.5 4h.01M2.5 8h.01M2.5 12h.01',
  settings: 'M2 5h7M12 5h2M2 11h2M7 11h7M10.5 3v4M5.5 9v4',
  download: 'M8 2.25v8M4.75 7.25L8 10.5l3.25-3.25M2.5 13.5h11',
  upload: 'M8 10.5v-8M4.75 5.5L8 2.25l3.25 3.25M2.5 13.5h11',
};

/** @typedef {keyof typeof PATHS} IconName */

const SVG = 'http://www.w3.org/2000/svg';

/** @param {IconName} name */
export function icon(name) {
  const image = document.createElementNS(SVG, 'svg');
  image.setAttribute('viewBox', '0 0 16 16');
  image.setAttribute('class', `icon icon-${name}`);
  image.setAttribute('aria-hidden', 'true');
  const path = document.createElementNS(SVG, 'path');
  path.setAttribute('d', PATHS[name]);
  image.append(path);
  return image;
}

/** @type {Record<string, IconName>} */
const MOUNT_ICONS = {
  approle: 'terminal',
  aws: 'cloud',
  azure: 'cloud',
  cert: 'certificate',
  cubbyhole: 'lock',
  database: 'database',
  file: 'file',
  gcp: 'cloud',
  github: 'people',
  identity: 'people',
  jwt: 'globe',
  kubernetes: 'cube',
  kv: 'key',
  ldap: 'people',
  oidc: 'globe',
  pki: 'certificate',
  rabbitmq: 'list',
  socket: 'link',
  ssh: 'terminal',
  syslog: 'list',
  token: 'key',
  totp: 'clock',
  transit: 'exchange',
  userpass: 'person',
};

/** The icon for a type of engine, auth method or audit device. @param {string} type */
export const mountIcon = (type) => icon(MOUNT_ICONS[type] ?? 'settings');
