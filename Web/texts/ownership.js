// The texts of the warning that configuration as code would undo a change.

export const ownership = {
  title: 'Configuration as code will undo this',
  about: 'A change here lasts only until the files are applied again. To make it last, change them in Git.',
  anyway: 'Change it for now',
  unchanged: 'Nothing was changed.',
  lines: 'the lines for Git',
  /** @param {string} owner @param {string} [position] */
  place: (owner, position) => `${position ? `${position} of ` : ''}the files “${owner}”`,
  /** @param {string} place */
  replace: (place) => `Replace the block in ${place} by this one. Keep its references to secrets and variables.`,
  /** @param {string} place */
  add: (place) => `Add this block to ${place}:`,
  /** @param {string} place */
  remove: (place) => `Delete the block in ${place}.`,
  /** @param {string} path @param {string} place */
  edit: (path, place) => `Make the same change to ${path} in ${place}.`,
  /** @param {string} path @param {string} name @param {string} place */
  ofApplication: (path, name, place) => `${path} is generated from the application ${name}. Change that in ${place}.`,
};
