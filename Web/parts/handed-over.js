// What one page gives to the next without an address that others could see.

/** The accessor of a token whose requests "Explain a request" asks about. */
export const accessorToExplain = { value: '' };
