// The texts of pages that show live state.

export const live = {
  read: 'Read',
  reload: 'Reload',
  unknown: 'The present state is unknown',
  retries: 'The page tries again by itself.',
};
