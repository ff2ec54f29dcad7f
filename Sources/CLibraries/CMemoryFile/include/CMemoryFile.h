#pragma once

// A file in memory, without a name in any folder, closed on exec; -1 where the system gives none.
int coffer_memory_file(void);
